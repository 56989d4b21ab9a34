# The operator enters a namespace only after a user has created a resource there. The resources of the request's namespace are the
# parameters of these policies, and a request without a parameter is denied.
#
# Kubernetes looks for parameters before it evaluates matchConditions, so a condition on the user would not spare other users. The policies
# select by labels instead, which operator-writes.yaml requires of the operator.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: zabkeeper-operator-needs-cluster
  labels:
    app.kubernetes.io/component: admission-policy
spec:
  failurePolicy: Fail
  paramKind: { apiVersion: zabkeeper.dev/v1alpha1, kind: CoordinationCluster }
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    resourceRules:
      - { operations: [CREATE], scope: "*", apiGroups: [rbac.authorization.k8s.io], apiVersions: [v1], resources: [rolebindings] }
    objectSelector:
      matchLabels: { app.kubernetes.io/name: zabkeeper, app.kubernetes.io/component: server }
  validations:
    - expression: params.metadata.namespace == request.namespace
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: zabkeeper-operator-needs-cluster
  labels:
    app.kubernetes.io/component: admission-policy
spec:
  policyName: zabkeeper-operator-needs-cluster
  paramRef: { selector: {}, parameterNotFoundAction: Deny }
  validationActions: [Deny]
---
# A stored snapshot can be removed after its cluster is gone.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: zabkeeper-operator-needs-backup
  labels:
    app.kubernetes.io/component: admission-policy
spec:
  failurePolicy: Fail
  paramKind: { apiVersion: zabkeeper.dev/v1alpha1, kind: CoordinationBackup }
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    resourceRules:
      - { operations: [CREATE], scope: "*", apiGroups: [batch], apiVersions: [v1], resources: [jobs] }
    objectSelector:
      matchLabels: { zabkeeper.dev/task: remove }
  validations:
    - expression: params.metadata.namespace == request.namespace
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: zabkeeper-operator-needs-backup
  labels:
    app.kubernetes.io/component: admission-policy
spec:
  policyName: zabkeeper-operator-needs-backup
  paramRef: { selector: {}, parameterNotFoundAction: Deny }
  validationActions: [Deny]
---
# The right to write the Secret of a tenant.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: zabkeeper-operator-needs-tenant
  labels:
    app.kubernetes.io/component: admission-policy
spec:
  failurePolicy: Fail
  paramKind: { apiVersion: zabkeeper.dev/v1alpha1, kind: CoordinationTenant }
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    resourceRules:
      - { operations: [CREATE], scope: "*", apiGroups: [rbac.authorization.k8s.io], apiVersions: [v1], resources: [rolebindings] }
    objectSelector:
      matchLabels: { app.kubernetes.io/name: zabkeeper, app.kubernetes.io/component: tenant }
  validations:
    - expression: params.metadata.namespace == request.namespace
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: zabkeeper-operator-needs-tenant
  labels:
    app.kubernetes.io/component: admission-policy
spec:
  policyName: zabkeeper-operator-needs-tenant
  paramRef: { selector: {}, parameterNotFoundAction: Deny }
  validationActions: [Deny]
