"""Prints those of the ports that accept a connection. Usage: open_ports.py HOST PORT..."""
import socket
import sys


def is_open(host, port):
    with socket.socket() as connection:
        connection.settimeout(1)
        return connection.connect_ex((host, int(port))) == 0


print(*[port for port in sys.argv[2:] if is_open(sys.argv[1], port)])
