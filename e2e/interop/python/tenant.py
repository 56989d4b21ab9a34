"""An ordinary application of kazoo. Usage: tenant.py host:port/root user password"""

import sys
from threading import Event

from kazoo.client import KazooClient

servers, user, password = sys.argv[1:]
client = KazooClient(servers, sasl_options={"mechanism": "DIGEST-MD5", "username": user, "password": password})
client.start()
client.ensure_path("/app/workers")
changed = Event()
client.get_children("/app/workers", watch=lambda _: changed.set())
with client.Lock("/app/lock"):
    transaction = client.transaction()
    transaction.create("/app/workers/one", ephemeral=True)
    transaction.set_data("/app", b"busy")
    assert not any(isinstance(result, Exception) for result in transaction.commit())
assert changed.wait(30)
client.delete("/app", recursive=True)
client.stop()
print("done")
