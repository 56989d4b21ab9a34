# Kubernetes adds these permissions to its own roles `view`, `edit` and `admin`: users with one of these roles in a namespace can see the
# ensembles, backups and tenants in it.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: zabkeeper-view
  labels:
    rbac.authorization.k8s.io/aggregate-to-view: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [zabkeeper.dev]
    resources: [coordinationclusters, coordinationbackups, coordinationbackupschedules, coordinationtenants]
    verbs: [get, list, watch]
  - apiGroups: [zabkeeper.dev]
    resources:
      - coordinationclusters/status
      - coordinationclusters/scale
      - coordinationbackups/status
      - coordinationbackupschedules/status
      - coordinationtenants/status
    verbs: [get]
