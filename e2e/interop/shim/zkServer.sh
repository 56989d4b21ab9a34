#!/bin/bash
# Replaces ZooKeeper's zkServer.sh in test suites that use it, such as go-zookeeper's (with ZOOKEEPER_BIN_PATH=this folder).
# Usage: zkServer.sh start-foreground ZOO_CFG
#
# Starts zabkeeper with this zoo.cfg. It reads SERVER_JVMFLAGS itself.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
repository=$(cd "$here/../../.." && pwd)

if [ "${1:-}" != start-foreground ] || [ $# != 2 ]; then
  echo "usage: zkServer.sh start-foreground ZOO_CFG" >&2
  exit 2
fi

if [ -n "${BUNDLE:-}" ]; then server=$repository/dist/server.mjs; else server=$repository/src/server/main.ts; fi
exec "$repository/node_modules/.bin/node" "$server" "$2"
