# For the key from which the operator derives the passwords of all ensembles. RBAC cannot limit `create` to a name; config/admission does.
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: zabkeeper-operator-key
  namespace: zabkeeper-system
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [create]
  - apiGroups: [""]
    resources: [secrets]
    resourceNames: [zabkeeper-operator-key]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: zabkeeper-operator-key
  namespace: zabkeeper-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: zabkeeper-operator-key
subjects:
  - kind: ServiceAccount
    name: zabkeeper-operator
    namespace: zabkeeper-system
