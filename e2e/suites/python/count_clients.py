"""Prints the number of connections of each server, without its own. Usage: count_clients.py HOST..."""
import re
import socket
import sys

for host in sys.argv[1:]:
    with socket.create_connection((host, 2181), timeout=10) as connection:
        connection.sendall(b'srvr')
        print(int(re.search(r'Connections: (\d+)', connection.makefile().read())[1]) - 1)
