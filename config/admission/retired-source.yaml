# After the last step of a take-over has begun, the original StatefulSet must not return, for instance through a GitOps tool. Its servers
# would form a second ensemble on outdated volumes, and acknowledge writes that the real one never gets.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: zabkeeper-retired-source
  labels:
    app.kubernetes.io/component: admission-policy
spec:
  failurePolicy: Fail
  paramKind: { apiVersion: zabkeeper.dev/v1alpha1, kind: CoordinationCluster }
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector:
      matchExpressions: [{ key: zabkeeper.dev/take-over, operator: Exists }]
    objectSelector: {}
    resourceRules:
      - { operations: [CREATE, UPDATE], scope: "*", apiGroups: [apps], apiVersions: [v1], resources: [statefulsets] }
  variables:
    - name: isRetired
      expression: >-
        params.spec.?bootstrap.?takeOver.?statefulSet.orValue('') == object.metadata.name &&
        params.?status.?takeOver.?stage.orValue('') in ['Moving', 'Retiring', 'Securing', 'Completed']
  validations:
    - expression: >-
        !variables.isRetired || (request.operation == 'UPDATE' ? object.spec == oldObject.spec :
        'zabkeeper.dev/take-over-revision' in object.spec.template.metadata.?annotations.orValue({}))
      messageExpression: >-
        'CoordinationCluster ' + params.metadata.name + ' has taken over this StatefulSet, whose servers would now form a second ensemble
        with outdated data. Remove it from the chart or the tool that applies it'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: zabkeeper-retired-source
  labels:
    app.kubernetes.io/component: admission-policy
spec:
  policyName: zabkeeper-retired-source
  paramRef: { selector: {}, parameterNotFoundAction: Allow }
  validationActions: [Deny]
