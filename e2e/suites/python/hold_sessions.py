"""Keeps sessions open until its input ends. Usage: hold_sessions.py HOSTS COUNT.

Prints `open` once all are connected. Every second session has an ephemeral znode. Fails if a session has expired meanwhile.
"""
import sys

from kazoo.client import KazooClient

hosts, count = sys.argv[1], int(sys.argv[2])
retry = {'max_tries': -1, 'delay': 0.05, 'max_delay': 0.2}
clients = [KazooClient(hosts=hosts, timeout=20, connection_retry=retry) for _ in range(count)]
for number, client in enumerate(clients):
    client.start(timeout=60)
    if number % 2 == 0:
        client.create(f'/held/{number}', ephemeral=True, makepath=True)
sessions = [client.client_id[0] for client in clients]
print('open', flush=True)
sys.stdin.read()
for client, session in zip(clients, sessions, strict=True):
    client.retry(client.exists, '/')
    if client.client_id[0] != session:
        sys.exit(f'the session {session:#x} has expired')
