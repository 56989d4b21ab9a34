"""Lets a client's first attempt to reconnect go unanswered."""
import queue
import socket

from kazoo.client import KazooState


def reconnect(client):
    """Takes a new client for one server on the loopback interface, and prints `kept` or `expired` for its session."""
    client.start()
    (_, server_port), = client.hosts
    # Linux drops the packets that open a connection while the queue of the listener is full.
    with socket.create_server(('127.0.0.1', 0), backlog=0) as silent, socket.create_connection(silent.getsockname()):
        states = queue.Queue()
        client.add_listener(states.put)
        client.set_hosts(f'127.0.0.1:{silent.getsockname()[1]},127.0.0.1:{server_port}', randomize_hosts=False)
        client._connection._socket.shutdown(socket.SHUT_RDWR)
        assert states.get() == KazooState.SUSPENDED
        print('kept' if states.get() == KazooState.CONNECTED else 'expired')
    client.stop()
