# Never bound across namespaces: the operator binds it beside each CoordinationCluster. Secrets are read by name, and never listed.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: zabkeeper-operator-secrets
rules:
  - apiGroups: [""]
    resources: [secrets]
    verbs: [get, create, patch]
