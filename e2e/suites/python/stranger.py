"""Tries the member ports of HOST. Usage: stranger.py HOST IP plaintext|anonymous|PEM.

PEM has a certificate and its key. Prints the names of the attempts that the member answered.
"""
import socket
import ssl
import struct
import sys
import tempfile

host, ip, identity = sys.argv[1:4]

# The next id of an ensemble of three, as if it were scaled up.
SERVER_ID = 4
FOLLOWERINFO, LEADERINFO = 11, 17
address = f'zoo-3.{host.partition(".")[2]}:3888'.encode()
vote = struct.pack('>iqqqqii', 0, SERVER_ID, 0, 1, 0, 2, 0)

# The port, the request, and how an answer begins.
ATTEMPTS = {
    'probe': (8080, b'GET /livez HTTP/1.0\r\n\r\n', b'HTTP/1.1 200'),
    'status': (8080, b'GET /status HTTP/1.0\r\n\r\n', b'HTTP/1.1 200'),
    'snapshot': (8080, b'GET /commands/snapshot HTTP/1.0\r\nAuthorization: digest nobody:x\r\n\r\n', b'HTTP/1.1 200'),
    'join': (2888, struct.pack('>iqiqiqi', FOLLOWERINFO, 0, 20, SERVER_ID, 0x10000, 0, -1), struct.pack('>i', LEADERINFO)),
    'vote': (3888, struct.pack('>qqi', -65536, SERVER_ID, len(address)) + address + struct.pack('>i', len(vote)) + vote, b'\0\0'),
}

context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
context.check_hostname = False
context.verify_mode = ssl.CERT_NONE
if identity not in ('plaintext', 'anonymous'):
    with tempfile.NamedTemporaryFile('w', dir='/dev/shm') as file:
        file.write(identity)
        file.flush()
        context.load_cert_chain(file.name)

for name, (port, request, answer) in ATTEMPTS.items():
    # A timeout is an error: the member itself must reject the attempt, not the network.
    connection = socket.create_connection((ip, port), timeout=30)
    try:
        if identity != 'plaintext':
            connection = context.wrap_socket(connection)
        connection.sendall(request)
        if connection.makefile('rb').read(len(answer)) == answer:
            print(name)
    except (ssl.SSLError, ConnectionError):
        pass
    connection.close()
