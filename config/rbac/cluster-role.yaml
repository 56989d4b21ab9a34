# Permissions in the namespaces of the ensembles.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: zabkeeper-operator
rules:
  - apiGroups: [zabkeeper.dev]
    resources: [coordinationclusters, coordinationbackupschedules, coordinationtenants]
    verbs: [get, list, watch, patch]
  # Schedules create backups, and delete them according to their retention.
  - apiGroups: [zabkeeper.dev]
    resources: [coordinationbackups]
    verbs: [get, list, watch, patch, create, delete]
  - apiGroups: [zabkeeper.dev]
    resources: [coordinationclusters/status, coordinationbackups/status, coordinationbackupschedules/status, coordinationtenants/status]
    verbs: [patch]
  # For owner references with blockOwnerDeletion, if the admission plugin OwnerReferencesPermissionEnforcement is enabled.
  - apiGroups: [zabkeeper.dev]
    resources: [coordinationclusters/finalizers, coordinationbackups/finalizers, coordinationtenants/finalizers]
    verbs: [update]
  # With that plugin, the adoption of an object needs the right to delete it.
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [delete]
  # Server-side apply needs `create` for objects that do not exist yet.
  - apiGroups: [""]
    resources: [services]
    verbs: [get, list, watch, create, patch, delete]
  - apiGroups: [networking.k8s.io]
    resources: [networkpolicies]
    verbs: [get, list, watch, create, patch, delete]
  # One for each revision of zoo.cfg, deleted when no member uses it, and one that marks the ensemble as bootstrapped.
  - apiGroups: [""]
    resources: [configmaps]
    verbs: [get, list, watch, create, patch, delete]
  # No Secrets here. The operator binds the roles of secrets-role.yaml, which config/admission allows only beside a cluster or a tenant.
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings]
    verbs: [create]
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [clusterroles]
    resourceNames: [zabkeeper-operator-secrets, zabkeeper-operator-tenant-secrets]
    verbs: [bind]
  # For spec.serviceAccount.
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [get, create, patch]
  # An annotation tells whether OpenShift assigns the user ids.
  - apiGroups: [""]
    resources: [namespaces]
    verbs: [get]
  - apiGroups: [apps]
    resources: [statefulsets]
    verbs: [get, list, watch, create, patch, delete]
  # For spec.archive.
  - apiGroups: [apps]
    resources: [deployments]
    verbs: [get, create, patch, delete]
  # For spec.tls.issuerRef.
  - apiGroups: [cert-manager.io]
    resources: [certificates]
    verbs: [get, create, patch, delete]
  - apiGroups: [policy]
    resources: [poddisruptionbudgets]
    verbs: [get, list, watch, create, patch]
  # Outdated pods are deleted one at a time; the StatefulSet creates them again from the current template. A label excludes members that do
  # not answer from the client Service.
  - apiGroups: [""]
    resources: [pods]
    verbs: [list, watch, patch, delete]
  # Jobs take and remove backups, and check a snapshot before a restore.
  - apiGroups: [batch]
    resources: [jobs]
    verbs: [get, list, watch, create, delete]
  # The operator enlarges claims, and deletes them according to spec.storage or if their volume is lost.
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    verbs: [get, list, watch, patch, delete]
  # Only while log volumes are added to a running ensemble, during which a StatefulSet cannot replace its pods.
  - apiGroups: [""]
    resources: [pods, persistentvolumeclaims]
    verbs: [create]
  # To detect local volumes on nodes that no longer exist.
  - apiGroups: [""]
    resources: [persistentvolumes]
    verbs: [get]
  - apiGroups: [""]
    resources: [nodes]
    verbs: [list]
  - apiGroups: [""]
    resources: [events]
    verbs: [list, create, patch]
  # The status shows the present limits of a quota that prevents pods.
  - apiGroups: [""]
    resources: [resourcequotas]
    verbs: [get]
---
apiVersion: rbac.authorization.k8s.io/v1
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
