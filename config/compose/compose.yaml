# Three members on one machine. Start them with: IMAGE=zabkeeper:dev docker compose up --detach
# The variables are those of ZooKeeper's official image; see docs/guide/containers.md.
x-servers: &servers server.1=zoo1:2888:3888;2181 server.2=zoo2:2888:3888;2181 server.3=zoo3:2888:3888;2181

services:
  zoo1:
    image: ${IMAGE:-zabkeeper:dev}
    restart: unless-stopped
    hostname: zoo1
    environment: { ZOO_MY_ID: 1, ZOO_SERVERS: *servers, ZOO_AUTOPURGE_PURGEINTERVAL: 1 }
    ports: ['127.0.0.1:${PORT1:-2181}:2181']
    volumes: ['data1:/data', 'log1:/datalog']
  zoo2:
    image: ${IMAGE:-zabkeeper:dev}
    restart: unless-stopped
    hostname: zoo2
    environment: { ZOO_MY_ID: 2, ZOO_SERVERS: *servers, ZOO_AUTOPURGE_PURGEINTERVAL: 1 }
    ports: ['127.0.0.1:${PORT2:-2182}:2181']
    volumes: ['data2:/data', 'log2:/datalog']
  zoo3:
    image: ${IMAGE:-zabkeeper:dev}
    restart: unless-stopped
    hostname: zoo3
    environment: { ZOO_MY_ID: 3, ZOO_SERVERS: *servers, ZOO_AUTOPURGE_PURGEINTERVAL: 1 }
    ports: ['127.0.0.1:${PORT3:-2183}:2181']
    volumes: ['data3:/data', 'log3:/datalog']

volumes: { data1: {}, log1: {}, data2: {}, log2: {}, data3: {}, log3: {} }
