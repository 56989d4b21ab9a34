#!/bin/bash
# Starts Apache ZooKeeper from the variables that Bitnami's chart sets, with the directories of Bitnami's image.
set -euo pipefail
data=/bitnami/zookeeper/data
config=/opt/bitnami/zookeeper/conf/zoo.cfg
mkdir -p "$data"
{
  echo "dataDir=$data"
  echo "clientPort=$ZOO_PORT_NUMBER"
  echo "tickTime=$ZOO_TICK_TIME"
  echo "initLimit=$ZOO_INIT_LIMIT"
  echo "syncLimit=$ZOO_SYNC_LIMIT"
  echo "maxClientCnxns=$ZOO_MAX_CLIENT_CNXNS"
  echo "4lw.commands.whitelist=$ZOO_4LW_COMMANDS_WHITELIST"
  echo "quorumListenOnAllIPs=true"
  echo "admin.enableServer=false"
  for server in $ZOO_SERVERS; do
    if [[ $server == "$HOSTNAME".* ]]; then
      echo "${server##*::}" >"$data/myid"
      # Not a variable of Bitnami's: other charts give a server 0.0.0.0 as its own host.
      server=${OWN_HOST:-${server%%:*}}:${server#*:}
    fi
    echo "server.${server##*::}=${server%::*};$ZOO_PORT_NUMBER"
  done
  tr ' ' '\n' <<<"${ZOO_CFG_EXTRA:-}"
  # Lets a test edit the configuration of one server, as the administrator of a VM does.
  [ ! -f /bitnami/zookeeper/extra.cfg ] || cat /bitnami/zookeeper/extra.cfg
} >"$config"
if [ "$ZOO_ENABLE_AUTH" = yes ]; then
  echo "authProvider.1=org.apache.zookeeper.server.auth.SASLAuthenticationProvider" >>"$config"
  echo "Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_$ZOO_SERVER_USERS=\"$ZOO_SERVER_PASSWORDS\"; };" >"$config.jaas"
  # In FIPS mode, which is its default, version 3.9 refuses DIGEST-MD5.
  JDK_JAVA_OPTIONS+=" -Djava.security.auth.login.config=$config.jaas -Dzookeeper.fips-mode=false"
fi
# A JAAS file can refer to ${pod}.
exec java -Dpod="$HOSTNAME" -Dlogback.configurationFile=/opt/zookeeper/logback.xml -cp '/opt/zookeeper/lib/*' \
  org.apache.zookeeper.server.quorum.QuorumPeerMain "$config"
