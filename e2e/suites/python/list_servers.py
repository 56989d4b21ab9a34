"""Prints the ids in the configuration of an ensemble. Usage: list_servers.py HOSTS."""
import re
import sys

from kazoo.client import KazooClient

client = KazooClient(hosts=sys.argv[1])
client.start(timeout=60)
client.sync('/')
text = client.get('/zookeeper/config')[0].decode()
print(*sorted(map(int, re.findall(r'^server\.(\d+)=', text, re.MULTILINE))))
client.stop()
