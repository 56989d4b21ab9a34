"""Creates an ephemeral znode with kazoo, and waits for the end of the session. Usage: expiring_client.py host:port path"""

import sys
import threading

from kazoo.client import KazooClient, KazooState
from kazoo.retry import KazooRetry

expired = threading.Event()
client = KazooClient(sys.argv[1], timeout=600, connection_retry=KazooRetry(max_tries=-1, max_delay=0.5))
client.start()
client.add_listener(lambda state: expired.set() if state == KazooState.LOST else None)
client.create(sys.argv[2], ephemeral=True)
print("created", flush=True)
expired.wait()
print("expired", flush=True)
client.stop()
