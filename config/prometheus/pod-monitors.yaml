# Scrapes the members of all ensembles. The alerts and the dashboard select the job `zabkeeper`, because other programs may export
# metrics with the same names as ZooKeeper, such as uptime.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: zabkeeper-members
  namespace: zabkeeper-system
spec:
  namespaceSelector:
    any: true
  selector:
    matchLabels:
      app.kubernetes.io/name: zabkeeper
      app.kubernetes.io/component: server
  podMetricsEndpoints:
    - port: metrics
      interval: 15s
      relabelings:
        - targetLabel: job
          replacement: zabkeeper
        - sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_instance]
          targetLabel: cluster
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: zabkeeper-archivers
  namespace: zabkeeper-system
spec:
  namespaceSelector:
    any: true
  selector:
    matchLabels:
      app.kubernetes.io/name: zabkeeper
      app.kubernetes.io/component: archiver
  podMetricsEndpoints:
    - port: metrics
      interval: 15s
      relabelings:
        - targetLabel: job
          replacement: zabkeeper-archiver
        - sourceLabels: [__meta_kubernetes_pod_label_app_kubernetes_io_instance]
          targetLabel: cluster
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: zabkeeper-operator
  namespace: zabkeeper-system
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: zabkeeper
      app.kubernetes.io/component: operator
  podMetricsEndpoints:
    - port: http
      interval: 15s
      # The gauges of a CoordinationCluster have its namespace in a label of their own.
      honorLabels: true
      relabelings:
        - targetLabel: job
          replacement: zabkeeper-operator
