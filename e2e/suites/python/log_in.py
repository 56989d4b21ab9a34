"""Tries to write with each set of credentials. Usage: log_in.py JSON.

JSON maps names to arguments of KazooClient, with PEM text in place of file names. Prints the names with which the write succeeded.
"""
import json
import logging
import os
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

from kazoo.client import KazooClient
from kazoo.exceptions import KazooException
from kazoo.handlers.threading import KazooTimeoutError

# Rejections are expected. kazoo logs them, and raises some in its own thread.
logging.disable()
threading.excepthook = lambda _: None


def as_file(text):
    descriptor = os.memfd_create('pem')
    os.write(descriptor, text.encode())
    return f'/proc/self/fd/{descriptor}'


def can_write(digest=None, **options):
    files = {key: as_file(options[key]) for key in ('ca', 'certfile', 'keyfile') if key in options}
    tls = {'use_ssl': True, 'check_hostname': True} if 'ca' in files else {}
    login = [('digest', digest)] if digest else []
    client = KazooClient(**{**options, **files}, **tls, auth_data=login, connection_retry={'max_tries': 0})
    try:
        client.start(timeout=10)
        client.create_async('/login-', sequence=True, ephemeral=True).get(timeout=10)
        return True
    except (KazooException, KazooTimeoutError):
        return False
    finally:
        client.stop()


attempts = json.loads(sys.argv[1])
# In parallel, because kazoo reports most rejections only by a timeout.
with ThreadPoolExecutor(len(attempts)) as pool:
    results = {name: pool.submit(can_write, **options) for name, options in attempts.items()}
print(json.dumps([name for name, result in results.items() if result.result()], separators=(',', ':')))
