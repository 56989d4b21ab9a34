#!/bin/bash
# Replaces ZooKeeper's zkServer.sh in test suites that use it, such as go-zookeeper's (with ZOOKEEPER_BIN_PATH=this folder).
# Usage: zkServer.sh start-foreground ZOO_CFG
#
# Starts zabkeeper with this zoo.cfg and with the system properties in SERVER_JVMFLAGS (-Dzookeeper.KEY=VALUE), which ZooKeeper reads as
# configuration too. Removes the keys for TLS, because the server cannot read the JKS stores of these suites.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
repository=$(cd "$here/../../.." && pwd)

if [ "${1:-}" != start-foreground ] || [ $# != 2 ]; then
  echo "usage: zkServer.sh start-foreground ZOO_CFG" >&2
  exit 2
fi
config=$2

# In the same folder, so that relative paths remain valid and the test suite deletes the file at the end.
adapted=${config%.cfg}.adapted.cfg
{
  cat "$config"
  echo
  for flag in ${SERVER_JVMFLAGS:-}; do
    case $flag in
      -Dzookeeper.log.dir=* | -Dzookeeper.root.logger=*) ;; # only for ZooKeeper's start script and logger
      -Dzookeeper.*=*) echo "${flag#-Dzookeeper.}" ;;
      -Dreadonlymode.enabled=* | -Djava.security.auth.login.config=*) echo "${flag#-D}" ;;
    esac
  done
} | grep -vE '^[[:space:]]*(secureClientPort|ssl\.|emulate353TTLNodes)' >"$adapted"

if [ -n "${BUNDLE:-}" ]; then server=$repository/dist/server.mjs; else server=$repository/src/server/main.ts; fi
exec "$repository/node_modules/.bin/node" "$server" "$adapted"
