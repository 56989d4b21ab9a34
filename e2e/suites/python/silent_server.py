"""Listens without ever answering, until its input ends. Prints its address. Usage: silent_server.py."""
import socket
import sys

with socket.create_server((socket.gethostbyname(socket.gethostname()), 0)) as server:
    print(*server.getsockname(), sep=":")
    sys.stdin.read()
