"""An application that has only the mounted Secret of its tenant. Usage: tenant_application.py COMMAND [ARGUMENT].

- write PATH: creates children of PATH until its input ends. Prints `acknowledged NAME`, and `session ID` after each connect.
- list PATH: prints the children, one in each line.
- create PATH: prints `created`, or the name of the error.
- outside PATH: reads a path without the chroot. Prints `read`, or the name of the error.
- log-in PASSWORD: prints `accepted` or `rejected`.
"""

import logging
import sys
import threading
from pathlib import Path

from kazoo.client import KazooClient, KazooState
from kazoo.exceptions import KazooException
from kazoo.handlers.threading import KazooTimeoutError

BINDING = Path("/binding")
FAILURES = (KazooException, KazooTimeoutError)

# Rejections are expected. kazoo logs them, and raises some in its own thread.
logging.disable()
threading.excepthook = lambda _: None

command, argument = sys.argv[1:]


def entry(key):
    return (BINDING / key).read_text()


def outcome(success, action, failure=None):
    try:
        action()
        return success
    except FAILURES as error:
        return failure or type(error).__name__


def write():
    stop = threading.Event()
    threading.Thread(target=lambda: (sys.stdin.read(), stop.set()), daemon=True).start()
    client.ensure_path(argument)
    print("session", client.client_id[0])
    client.add_listener(lambda state: print("session", client.client_id[0]) if state == KazooState.CONNECTED else None)
    while not stop.wait(0.1):
        try:
            path = client.create_async(f"{argument}/", sequence=True).get(timeout=10)
            print("acknowledged", path.rsplit("/", 1)[1])
        except FAILURES as error:
            print("failed", type(error).__name__)


def log_in():
    client.start(timeout=10)
    client.get_children_async("/").get(timeout=10)


password = argument if command == "log-in" else entry("password")
has_tls = (BINDING / "certificates").exists()
client = KazooClient(
    f"{entry('host')}:{entry('port')}" if command == "outside" else entry("connect-string"),
    timeout=20,
    sasl_options={"mechanism": "DIGEST-MD5", "username": entry("username"), "password": password},
    connection_retry={"max_tries": -1, "delay": 0.05, "max_delay": 0.2},
    **({"use_ssl": True, "check_hostname": True, "ca": str(BINDING / "certificates")} if has_tls else {}),
)
if command == "log-in":
    print(outcome("accepted", log_in, "rejected"))
else:
    client.start(timeout=60)
if command == "write":
    write()
elif command == "list":
    print("\n".join(client.get_children(argument)))
elif command == "create":
    print(outcome("created", lambda: client.create(argument)))
elif command == "outside":
    print(outcome("read", lambda: client.get(argument)))
client.stop()
