"""A large subtree with ACLs. Usage: subtree.py HOSTS PATH create COUNT | delete | describe.

`describe` prints JSON: the number of znodes, a hash of all paths and of the data and ACL of every 20th, and the czxid of PATH.
`delete` prints the zxid of the last transaction before it.
"""
import hashlib
import json
import sys

from kazoo.client import KazooClient
from kazoo.security import make_acl, make_digest_acl

CHILDREN = 1000
# kazoo needs minutes to read all of them.
SAMPLE_STEP = 20

hosts, root, command = sys.argv[1:4]
client = KazooClient(hosts=hosts, timeout=40, auth_data=[('digest', 'app:secret')])
client.start(timeout=60)
client.sync('/')


def folders():
    return [f'{root}/{name}' for name in sorted(client.get_children(root))]


def commit(transaction):
    errors = [result for result in transaction.commit() if isinstance(result, Exception)]
    assert not errors, errors[0]


if command == 'create':
    client.create(root)
    for folder in range(int(sys.argv[4]) // CHILDREN):
        acl = [make_digest_acl('app', 'secret', all=True), make_acl('ip', f'10.0.0.{folder}', read=True)]
        transaction = client.transaction()
        transaction.create(f'{root}/{folder:03d}', acl=acl)
        for child in range(CHILDREN):
            transaction.create(f'{root}/{folder:03d}/item-', f'{folder} {child}'.encode(), acl=acl, sequence=True)
        commit(transaction)
elif command == 'delete':
    print(hex(client.set('/', b'before the delete').mzxid))
    for folder in folders():
        transaction = client.transaction()
        for name in client.get_children(folder):
            transaction.delete(f'{folder}/{name}')
        transaction.delete(folder)
        commit(transaction)
    client.delete(root)
else:
    digest, count = hashlib.sha256(), 0
    for folder in folders():
        paths = [folder] + [f'{folder}/{name}' for name in sorted(client.get_children(folder))]
        digest.update(repr(paths).encode())
        count += len(paths)
        sample = [(path, client.get_async(path), client.get_acls_async(path)) for path in paths[::SAMPLE_STEP]]
        for path, data, acl in sample:
            entries = [(entry.perms, entry.id.scheme, entry.id.id) for entry in acl.get()[0]]
            digest.update(repr((path, data.get()[0], entries)).encode())
    print(json.dumps({'count': count, 'hash': digest.hexdigest(), 'czxid': client.exists(root).czxid}))
client.stop()
