# Generated from config/rbac by `make generate`; do not edit.
- apiVersion: v1
  kind: ServiceAccount
  metadata:
    name: zabkeeper-operator
    namespace: zabkeeper-system
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata:
    name: zabkeeper-operator
  rules:
    - apiGroups:
        - zabkeeper.dev
      resources:
        - coordinationclusters
        - coordinationbackupschedules
        - coordinationtenants
      verbs:
        - get
        - list
        - watch
        - patch
    - apiGroups:
        - zabkeeper.dev
      resources:
        - coordinationbackups
      verbs:
        - get
        - list
        - watch
        - patch
        - create
        - delete
    - apiGroups:
        - zabkeeper.dev
      resources:
        - coordinationclusters/status
        - coordinationbackups/status
        - coordinationbackupschedules/status
        - coordinationtenants/status
      verbs:
        - patch
    - apiGroups:
        - zabkeeper.dev
      resources:
        - coordinationclusters/finalizers
        - coordinationbackups/finalizers
        - coordinationtenants/finalizers
      verbs:
        - update
    - apiGroups:
        - ""
      resources:
        - serviceaccounts
      verbs:
        - delete
    - apiGroups:
        - policy
      resources:
        - poddisruptionbudgets
      verbs:
        - delete
    - apiGroups:
        - ""
      resources:
        - services
      verbs:
        - get
        - list
        - watch
        - create
        - patch
        - delete
    - apiGroups:
        - networking.k8s.io
      resources:
        - networkpolicies
      verbs:
        - get
        - list
        - watch
        - create
        - patch
        - delete
    - apiGroups:
        - ""
      resources:
        - configmaps
      verbs:
        - get
        - list
        - watch
        - create
        - patch
        - delete
    - apiGroups:
        - rbac.authorization.k8s.io
      resources:
        - rolebindings
      verbs:
        - create
    - apiGroups:
        - rbac.authorization.k8s.io
      resources:
        - clusterroles
      resourceNames:
        - zabkeeper-operator-secrets
        - zabkeeper-operator-tenant-secrets
      verbs:
        - bind
    - apiGroups:
        - ""
      resources:
        - serviceaccounts
      verbs:
        - get
        - create
        - patch
    - apiGroups:
        - ""
      resources:
        - namespaces
      verbs:
        - get
    - apiGroups:
        - apps
      resources:
        - statefulsets
      verbs:
        - get
        - list
        - watch
        - create
        - patch
        - delete
    - apiGroups:
        - apps
      resources:
        - deployments
      verbs:
        - get
        - create
        - patch
        - delete
    - apiGroups:
        - cert-manager.io
      resources:
        - certificates
      verbs:
        - get
        - create
        - patch
        - delete
    - apiGroups:
        - policy
      resources:
        - poddisruptionbudgets
      verbs:
        - get
        - list
        - watch
        - create
        - patch
    - apiGroups:
        - ""
      resources:
        - pods
      verbs:
        - list
        - watch
        - patch
        - delete
    - apiGroups:
        - batch
      resources:
        - jobs
      verbs:
        - get
        - list
        - watch
        - create
        - delete
    - apiGroups:
        - ""
      resources:
        - persistentvolumeclaims
      verbs:
        - get
        - list
        - watch
        - patch
        - delete
    - apiGroups:
        - ""
      resources:
        - pods
        - persistentvolumeclaims
      verbs:
        - create
    - apiGroups:
        - ""
      resources:
        - persistentvolumes
      verbs:
        - get
    - apiGroups:
        - ""
      resources:
        - nodes
      verbs:
        - list
    - apiGroups:
        - ""
      resources:
        - events
      verbs:
        - list
        - create
        - patch
    - apiGroups:
        - ""
      resources:
        - resourcequotas
      verbs:
        - get
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRoleBinding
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
- apiVersion: rbac.authorization.k8s.io/v1
  kind: Role
  metadata:
    name: zabkeeper-operator-lease
    namespace: zabkeeper-system
  rules:
    - apiGroups:
        - coordination.k8s.io
      resources:
        - leases
      verbs:
        - create
    - apiGroups:
        - coordination.k8s.io
      resources:
        - leases
      resourceNames:
        - zabkeeper-operator
      verbs:
        - get
        - update
- apiVersion: rbac.authorization.k8s.io/v1
  kind: RoleBinding
  metadata:
    name: zabkeeper-operator-lease
    namespace: zabkeeper-system
  roleRef:
    apiGroup: rbac.authorization.k8s.io
    kind: Role
    name: zabkeeper-operator-lease
  subjects:
    - kind: ServiceAccount
      name: zabkeeper-operator
      namespace: zabkeeper-system
- apiVersion: rbac.authorization.k8s.io/v1
  kind: Role
  metadata:
    name: zabkeeper-operator-key
    namespace: zabkeeper-system
  rules:
    - apiGroups:
        - ""
      resources:
        - secrets
      verbs:
        - create
    - apiGroups:
        - ""
      resources:
        - secrets
      resourceNames:
        - zabkeeper-operator-key
      verbs:
        - get
- apiVersion: rbac.authorization.k8s.io/v1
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
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata:
    name: zabkeeper-operator-secrets
  rules:
    - apiGroups:
        - ""
      resources:
        - secrets
      verbs:
        - get
        - create
        - patch
        - delete
    - apiGroups:
        - ""
      resources:
        - pods/eviction
      verbs:
        - create
- apiVersion: rbac.authorization.k8s.io/v1
  kind: ClusterRole
  metadata:
    name: zabkeeper-operator-tenant-secrets
  rules:
    - apiGroups:
        - ""
      resources:
        - secrets
      verbs:
        - create
        - update
