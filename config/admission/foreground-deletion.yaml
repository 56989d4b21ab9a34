# A foreground deletion ends the pods before the operator's finalizer has run. Members that share an ensemble with other servers must leave
# its configuration first, or it can lose its quorum.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: zabkeeper-foreground-deletion
  labels:
    app.kubernetes.io/component: admission-policy
spec:
  failurePolicy: Fail
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      - { operations: [DELETE], scope: "*", apiGroups: [zabkeeper.dev], apiVersions: ["*"], resources: [coordinationclusters] }
  matchConditions:
    - name: foreground
      expression: dyn(request).?options.?propagationPolicy.orValue('') == 'Foreground'
  validations:
    - expression: >-
        oldObject.?status.?takeOver.?stage.orValue('') in ['', 'Attached', 'Reverted', 'Securing', 'Completed'] &&
        !oldObject.?status.?membership.?foreignServers.hasValue()
      message: >-
        This cluster shares its ensemble with other servers, and a foreground deletion would end its members before they have left.
        Delete it with --cascade=background; in Argo CD, with the propagation policy background
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: zabkeeper-foreground-deletion
  labels:
    app.kubernetes.io/component: admission-policy
spec:
  policyName: zabkeeper-foreground-deletion
  validationActions: [Deny]
