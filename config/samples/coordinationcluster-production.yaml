# An ensemble for production, which survives the loss of one node. It needs three nodes. Clients connect to example-client:2181.
# It admits every client in plaintext: coordinationcluster-tls.yaml shows how to require TLS and a login, and
# coordinationbackupschedule.yaml how to back it up. docs/guide/sizing.md explains the numbers.
apiVersion: zabkeeper.dev/v1alpha1
kind: CoordinationCluster
metadata:
  name: example
spec:
  replicas: 3
  storage:
    size: 20Gi
    # Every write waits for the disk. The class cannot be changed later.
    # storageClassName: fast-ssd
  resources:
    requests:
      cpu: 500m
      memory: 2Gi
    # No limit for the CPU: a member that is throttled can lose contact to its leader.
    limits:
      memory: 2Gi
  # A stand-in takes the place of a member whose node or volume has failed for five minutes. It needs a fourth node.
  replacement:
    afterSeconds: 300
  scheduling:
    # Never two members on one node. By default they also prefer different zones.
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels:
                app.kubernetes.io/name: zabkeeper
                app.kubernetes.io/instance: example
                app.kubernetes.io/component: server
