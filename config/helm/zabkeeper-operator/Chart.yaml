apiVersion: v2
name: zabkeeper-operator
description: Operator for ensembles of zabkeeper, a ZooKeeper-compatible coordination server.
type: application
version: 0.5.0
appVersion: 0.5.0
kubeVersion: ">=1.30.0-0"
keywords: [zookeeper, coordination, operator]
