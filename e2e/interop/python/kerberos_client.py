"""Usage: kerberos_client.py whoami HOST:PORT | token SERVICE@HOST

whoami logs in with kazoo and prints the id that ACLs get. token prints the first token of a login in base64.
"""

import sys

import kerberos
from kazoo.client import KazooClient
from kazoo.security import make_acl

command, target = sys.argv[1:]
if command == "token":
    _, context = kerberos.authGSSClientInit(target)
    kerberos.authGSSClientStep(context, "")
    print(kerberos.authGSSClientResponse(context))
else:
    client = KazooClient(target, sasl_options={"mechanism": "GSSAPI"})
    client.start(30)
    path = client.create("/whoami", acl=[make_acl("auth", "", all=True)], ephemeral=True, sequence=True)
    print(f"sasl: {client.get_acls(path)[0][0].id.id}")
    client.stop()
