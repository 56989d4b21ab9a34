"""Prints a znode with kazoo. support/secure-clients.ts describes the environment variables."""

from os import environ
from pathlib import Path

from kazoo.client import KazooClient

options = {}
if "TLS_CA" in environ:
    key_store = environ["TLS_KEY_STORE"]
    options.update(use_ssl=True, check_hostname=True, ca=environ["TLS_CA"], certfile=key_store, keyfile=key_store)
if "DIGEST" in environ:
    options["auth_data"] = [("digest", environ["DIGEST"])]
if "SASL_USER" in environ:
    password = Path(environ["SASL_PASSWORD_FILE"]).read_text(encoding="utf-8")
    options["sasl_options"] = {"mechanism": "DIGEST-MD5", "username": environ["SASL_USER"], "password": password}

client = KazooClient(environ["SERVER"], **options)
client.start()
# Many at once, so that the server answers several of them together.
reads = [client.get_async(environ["ZNODE"]) for _ in range(100)]
print(reads[-1].get()[0].decode())
client.stop()
