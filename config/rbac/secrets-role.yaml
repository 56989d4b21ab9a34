# Never bound across namespaces: the operator binds it beside each CoordinationCluster. Secrets are read by name, and never listed.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: zabkeeper-operator-secrets
rules:
  # The operator deletes none. With the admission plugin OwnerReferencesPermissionEnforcement, a change of the owners needs that right.
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, create, patch, delete]
  # A voter restarts through its PodDisruptionBudget. An admission policy cannot see the labels of an evicted pod, so this right is
  # limited to the same namespaces.
  - apiGroups: [""]
    resources: [pods/eviction]
    verbs: [create]
---
# Bound beside each CoordinationTenant. It reads no Secret: `patch` is missing because its answer has the content.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: zabkeeper-operator-tenant-secrets
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create, update]
