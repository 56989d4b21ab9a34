"""Runs clients that write until the input ends, and checks them.

Each client counts in an ephemeral znode with conditional writes, so a lost write or a lost session fails its next request. Prints
`started`, and at the end one line of JSON.
"""
import argparse
import json
import logging
import sys
import threading
import time

from kazoo.client import KazooClient
from kazoo.exceptions import ConnectionLoss
from kazoo.handlers.threading import SequentialThreadingHandler

PAUSE_S = 0.5
SESSION_TIMEOUT_S = 30
RETRY = {'max_tries': -1, 'delay': 0.1, 'max_delay': 0.3}

logging.disable(logging.WARNING)
parser = argparse.ArgumentParser()
parser.add_argument('hosts')
parser.add_argument('path')
parser.add_argument('count', type=int)
parser.add_argument('tls', nargs='?', help='a directory with ca.crt, tls.crt and tls.key')
parser.add_argument('--connect-timeout-s', type=float, default=SESSION_TIMEOUT_S)
options = parser.parse_args()
tls = {}
if directory := options.tls:
    tls = {'use_ssl': True, 'ca': f'{directory}/ca.crt', 'certfile': f'{directory}/tls.crt', 'keyfile': f'{directory}/tls.key'}
stop = threading.Event()
failures = []
unanswered = []
acknowledged = [[] for _ in range(options.count)]


class Handler(SequentialThreadingHandler):
    def create_connection(self, *args, **kwargs):
        try:
            return super().create_connection(*args, **{**kwargs, 'timeout': options.connect_timeout_s})
        except TimeoutError:
            unanswered.append(time.strftime('%T'))
            raise


def count_up(client, znode, times):
    version, is_unknown = 0, False
    while True:
        is_last = stop.wait(0 if is_unknown else PAUSE_S)
        try:
            if is_unknown:
                client.sync(znode)
                data, stat = client.get(znode)
                assert stat.version in (version, version + 1) and int(data) == stat.version, (version, data, stat)
                version, is_unknown = stat.version, False
            version = client.set(znode, b'%d' % (version + 1), version).version
        except ConnectionLoss:
            is_unknown = True
            continue
        times.append(time.monotonic())
        if is_last:
            return


def run(client, znode, times):
    try:
        count_up(client, znode, times)
    except Exception as error:
        failures.append(f'{znode} at {time.strftime("%T")}: {error!r}')
    client.stop()


def longest_pause_ms(times):
    return round(1000 * max((later - earlier for earlier, later in zip(times, times[1:])), default=0))


threads = []
for number, times in enumerate(acknowledged):
    client = KazooClient(hosts=options.hosts, timeout=SESSION_TIMEOUT_S, handler=Handler(), connection_retry=RETRY, **tls)
    client.start(timeout=60)
    znode = client.create(f'{options.path}/{number}', b'0', ephemeral=True, makepath=True)
    threads.append(threading.Thread(target=run, args=(client, znode, times)))
    threads[-1].start()
print('started', flush=True)
sys.stdin.read()
stop.set()
for thread in threads:
    thread.join()
everything = sorted(moment for times in acknowledged for moment in times)
print(json.dumps({
    'failures': failures,
    'unanswered': unanswered,
    'writes': len(everything),
    'pauseMs': longest_pause_ms(everything),
    'clientPauseMs': max(map(longest_pause_ms, acknowledged)),
}))
