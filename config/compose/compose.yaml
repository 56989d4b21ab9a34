# Three members on one machine. Start them with: IMAGE=zabkeeper:dev docker compose up --detach
# The variables are those of ZooKeeper's official image; see docs/guide/containers.md.
x-member: &member
  image: ${IMAGE:-zabkeeper:dev}
  restart: unless-stopped

x-ensemble: &ensemble
  ZOO_SERVERS: server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181
  ZOO_AUTOPURGE_PURGEINTERVAL: 1

services:
  zoo1:
    <<: *member
    hostname: zoo1
    environment: { <<: *ensemble, ZOO_MY_ID: 1 }
    ports: ['127.0.0.1:${PORT1:-2181}:2181']
    volumes: ['data1:/data', 'log1:/datalog']
  zoo2:
    <<: *member
    hostname: zoo2
    environment: { <<: *ensemble, ZOO_MY_ID: 2 }
    ports: ['127.0.0.1:${PORT2:-2182}:2181']
    volumes: ['data2:/data', 'log2:/datalog']
  zoo3:
    <<: *member
    hostname: zoo3
    environment: { <<: *ensemble, ZOO_MY_ID: 3 }
    ports: ['127.0.0.1:${PORT3:-2183}:2181']
    volumes: ['data3:/data', 'log3:/datalog']

volumes: { data1: {}, log1: {}, data2: {}, log2: {}, data3: {}, log3: {} }
