# Kubernetes adds these permissions to its own roles `edit` and `admin`. Only the operator writes the status.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: zabkeeper-edit
  labels:
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
rules:
  - apiGroups: [zabkeeper.dev]
    resources: [coordinationclusters, coordinationbackups, coordinationbackupschedules, coordinationtenants]
    verbs: [create, update, patch, delete, deletecollection]
  # `kubectl scale`
  - apiGroups: [zabkeeper.dev]
    resources: [coordinationclusters/scale]
    verbs: [update, patch]
