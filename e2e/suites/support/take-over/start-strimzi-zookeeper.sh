#!/bin/bash
# Starts Apache ZooKeeper with the directories, ports and settings that it has under Strimzi 0.45. The stores are PEM instead of PKCS12.
set -euo pipefail
id=$((${HOSTNAME##*-} + 1))
data=/var/lib/zookeeper/data
config=/tmp/zookeeper.properties
# Under Strimzi a server lists itself as 0.0.0.0, and Strimzi's operator reconfigures the new ensemble with the host names. Here the first
# start has them at once. Later ones learn them from the other servers, as under Strimzi.
[ -f "$data/myid" ] && is_restart=true || is_restart=false
mkdir -p "$data" /var/lib/zookeeper/logs
echo "$id" >"$data/myid"
cat /opt/kafka/zookeeper-node-certs/"$HOSTNAME".{key,crt} >/tmp/keystore.pem
{
  printf '%s\n' "dataDir=$data" '4lw.commands.whitelist=*' standaloneEnabled=false reconfigEnabled=true secureClientPort=2181 \
    sslQuorum=true serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory "$ZOOKEEPER_CONFIGURATION"
  for prefix in ssl ssl.quorum; do
    printf "$prefix.%s\n" clientAuth=need keyStore.location=/tmp/keystore.pem trustStore.type=PEM \
      trustStore.location=/opt/kafka/cluster-ca-certs/ca.crt
  done
  $is_restart || echo quorumListenOnAllIPs=true
  for other in 1 2 3; do
    host=${HOSTNAME%-*}-$((other - 1)).$DOMAIN
    if $is_restart && [ "$other" = "$id" ]; then host=0.0.0.0; fi
    echo "server.$other=$host:2888:3888:participant;127.0.0.1:12181"
  done
} >"$config"
# Without fips-mode, version 3.9 verifies host names as Strimzi's 3.8 does. The short DNS cache only saves time.
exec java -Dzookeeper.skipACL=yes -Dzookeeper.electionPortBindRetry=0 -Dzookeeper.fips-mode=false \
  -Dsun.net.inetaddr.ttl=2 -Dsun.net.inetaddr.negative.ttl=1 -Djava.security.auth.login.config=/opt/kafka/jaas/jaas.conf \
  -Dlogback.configurationFile=/opt/zookeeper/logback.xml -cp '/opt/zookeeper/lib/*' \
  org.apache.zookeeper.server.quorum.QuorumPeerMain "$config"
