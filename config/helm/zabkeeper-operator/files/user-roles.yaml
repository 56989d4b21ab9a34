# Generated from config/user-roles by `make generate`; do not edit.
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata:
    name: zabkeeper-view
    labels:
      rbac.authorization.k8s.io/aggregate-to-view: "true"
      rbac.authorization.k8s.io/aggregate-to-edit: "true"
      rbac.authorization.k8s.io/aggregate-to-admin: "true"
  rules:
    - apiGroups:
        - zabkeeper.dev
      resources:
        - coordinationclusters
        - coordinationbackups
        - coordinationbackupschedules
        - coordinationtenants
      verbs:
        - get
        - list
        - watch
    - apiGroups:
        - zabkeeper.dev
      resources:
        - coordinationclusters/status
        - coordinationclusters/scale
        - coordinationbackups/status
        - coordinationbackupschedules/status
        - coordinationtenants/status
      verbs:
        - get
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata:
    name: zabkeeper-edit
    labels:
      rbac.authorization.k8s.io/aggregate-to-edit: "true"
      rbac.authorization.k8s.io/aggregate-to-admin: "true"
  rules:
    - apiGroups:
        - zabkeeper.dev
      resources:
        - coordinationclusters
        - coordinationbackups
        - coordinationbackupschedules
        - coordinationtenants
      verbs:
        - create
        - update
        - patch
        - delete
        - deletecollection
    - apiGroups:
        - zabkeeper.dev
      resources:
        - coordinationclusters/scale
      verbs:
        - update
        - patch
