apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: zabkeeper-operator
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: zabkeeper-operator
subjects:
  - kind: ServiceAccount
    name: zabkeeper-operator
    namespace: zabkeeper-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: zabkeeper-operator-secrets
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: zabkeeper-operator-secrets
subjects:
  - kind: ServiceAccount
    name: zabkeeper-operator
    namespace: zabkeeper-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: zabkeeper-operator-tenant-secrets
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: zabkeeper-operator-tenant-secrets
subjects:
  - kind: ServiceAccount
    name: zabkeeper-operator
    namespace: zabkeeper-system
