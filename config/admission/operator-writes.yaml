# RBAC grants whole kinds. This policy narrows the operator's writes to its own objects in the namespaces that it manages, so that its
# token is no way to other workloads or to the nodes. See docs/guide/restrict.md.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: zabkeeper-operator
  labels:
    app.kubernetes.io/component: admission-policy
spec:
  failurePolicy: Fail
  # With all defaults: this field is atomic, so server-side apply by another tool would otherwise see a conflict.
  matchConstraints:
    matchPolicy: Equivalent
    namespaceSelector: {}
    objectSelector: {}
    resourceRules:
      # Everything that config/rbac lets the operator write, except Events, statuses and its Lease.
      - operations: [CREATE, UPDATE, DELETE]
        scope: "*"
        apiVersions: ["*"]
        apiGroups: ["", apps, batch, cert-manager.io, networking.k8s.io, policy, rbac.authorization.k8s.io, zabkeeper.dev]
        resources:
          - certificates
          - configmaps
          - coordinationbackups
          - coordinationbackupschedules
          - coordinationclusters
          - coordinationtenants
          - deployments
          - jobs
          - networkpolicies
          - persistentvolumeclaims
          - poddisruptionbudgets
          - pods
          - pods/eviction
          - rolebindings
          - secrets
          - serviceaccounts
          - services
          - statefulsets
  matchConditions:
    # In any namespace, so that the policy still applies if the operator is installed elsewhere.
    - name: operator
      expression: request.userInfo.username.matches('^system:serviceaccount:[^:]+:zabkeeper-operator$')
  variables:
    - name: kind
      expression: request.kind.kind
    - name: writtenKind
      expression: "request.operation == 'DELETE' ? '' : variables.kind"
    - name: versions
      expression: "[object, oldObject].filter(o, o != null)"
    - name: labels
      expression: variables.versions[0].metadata.?labels.orValue({})
    - name: isCustom
      expression: request.kind.group == 'zabkeeper.dev'
    - name: isKey
      expression: >-
        variables.kind == 'Secret' && request.name == 'zabkeeper-operator-key' &&
        request.namespace == request.userInfo.username.split(':')[2]
    # The type of a Secret is immutable.
    - name: isTenantSecret
      expression: >-
        variables.writtenKind == 'Secret' && object.type == 'zabkeeper.dev/tenant' && request.name.endsWith('-zookeeper')
    # The role and the kind of owner that a RoleBinding may have. managed-namespaces.yaml selects by the same label.
    - name: grant
      expression: >-
        {'server': ['zabkeeper-operator-secrets', 'CoordinationCluster'], 'tenant': ['zabkeeper-operator-tenant-secrets', 'CoordinationTenant']}
        [?string(variables.labels[?'app.kubernetes.io/component'].orValue(''))].orValue(['', ''])
    # The owner of a namespace consents to the take-over of a StatefulSet with a label, which the operator cannot set.
    - name: source
      expression: >-
        has(namespaceObject.metadata.labels) && 'zabkeeper.dev/take-over' in namespaceObject.metadata.labels ?
        namespaceObject.metadata.labels['zabkeeper.dev/take-over'] : ''
    - name: isTakenOver
      expression: >-
        variables.source != '' && (
        variables.kind == 'StatefulSet' && request.name == variables.source ||
        variables.kind == 'Pod' && request.operation == 'DELETE' && request.name.matches('^' + variables.source + '-[0-9]+$') ||
        variables.kind == 'Service' && request.operation == 'UPDATE' && request.name.startsWith(variables.source))
    - name: podSpecs
      expression: >-
        variables.writtenKind in ['StatefulSet', 'Deployment', 'Job'] ? [object.spec.template.spec] :
        variables.kind == 'Pod' && request.operation == 'CREATE' ? [object.spec] : []
    - name: claimSpecs
      expression: >-
        variables.writtenKind == 'StatefulSet' ? object.spec.?volumeClaimTemplates.orValue([]).map(claim, claim.spec) :
        variables.kind == 'PersistentVolumeClaim' && request.operation == 'CREATE' ? [object.spec] : []
    - name: containers
      expression: >-
        size(variables.podSpecs) == 0 ? [] : variables.podSpecs[0].containers + variables.podSpecs[0].?initContainers.orValue([])
  validations:
    # The right to Secrets marks a managed namespace. managed-namespaces.yaml decides about RoleBindings and Jobs that remove a backup.
    - message: the operator may write only in namespaces that have a CoordinationCluster
      expression: >-
        request.operation == 'DELETE' || variables.isKey || variables.isTenantSecret || variables.kind == 'RoleBinding' ||
        variables.isCustom && request.operation == 'UPDATE' ||
        variables.kind == 'Job' && variables.labels[?'zabkeeper.dev/task'].orValue('') == 'remove' ||
        authorizer.group('').resource('secrets').namespace(request.namespace).check('get').allowed()
    - message: the operator may create, change and delete only the objects of ensembles and backups
      expression: >-
        variables.isKey || variables.isCustom || variables.isTakenOver || variables.kind == 'Eviction' || variables.versions.all(o,
        o.metadata.?labels[?'app.kubernetes.io/name'].orValue('') == 'zabkeeper' &&
        o.metadata.?labels[?'app.kubernetes.io/component'].orValue('') != 'operator' ||
        o.metadata.?ownerReferences.orValue([]).exists(owner, owner.apiVersion.startsWith('zabkeeper.dev/')))
    # An eviction has the name of its pod, but not its labels.
    - message: the operator may evict only pods that are named like members
      expression: variables.kind != 'Eviction' || request.name.matches('-[0-9]+$')
    - message: the operator may not change the spec of a custom resource or of a pod
      expression: request.operation != 'UPDATE' || !(variables.isCustom || variables.kind == 'Pod') || object.spec == oldObject.spec
    - message: the operator may create and delete only the backups of schedules
      expression: >-
        !variables.isCustom || (request.operation == 'UPDATE' ?
        variables.labels == oldObject.metadata.?labels.orValue({}) : 'zabkeeper.dev/schedule' in variables.labels)
    - message: the operator may bind a role only to itself, and only for as long as a cluster or a tenant exists
      expression: >-
        variables.writtenKind != 'RoleBinding' ||
        variables.labels[?'app.kubernetes.io/name'].orValue('') == 'zabkeeper' &&
        object.roleRef.kind == 'ClusterRole' && object.roleRef.name == variables.grant[0] &&
        object.subjects.all(subject, subject.kind == 'User' && subject.name == request.userInfo.username) &&
        !has(object.metadata.finalizers) && has(object.metadata.ownerReferences) &&
        object.metadata.ownerReferences.all(owner, owner.apiVersion == 'zabkeeper.dev/v1alpha1' && owner.kind == variables.grant[1])
    - message: the operator may write only Secrets of type Opaque and those of tenants, and no tokens
      expression: variables.writtenKind != 'Secret' || object.type == 'Opaque' || variables.isTenantSecret
    - message: the operator may not request a CA, or a certificate in a Secret of another name
      expression: >-
        variables.writtenKind != 'Certificate' ||
        !object.spec.?isCA.orValue(false) && object.spec.secretName == request.name && request.name.contains('-issued-')
    # externalIPs would intercept the traffic to any address (CVE-2020-8554).
    - message: the operator's Services may lead only to members
      expression: >-
        variables.writtenKind != 'Service' ||
        (!has(object.spec.externalIPs) || oldObject != null && object.spec.externalIPs == oldObject.spec.?externalIPs.orValue([])) &&
        object.spec.type != 'ExternalName' &&
        (variables.isTakenOver || object.spec.?selector[?'app.kubernetes.io/name'].orValue('') == 'zabkeeper')
    - message: the operator's NetworkPolicies and PodDisruptionBudgets may select only members
      expression: >-
        !(variables.writtenKind in ['NetworkPolicy', 'PodDisruptionBudget']) ||
        (variables.kind == 'NetworkPolicy' ? object.spec.podSelector : object.spec.selector)
        .?matchLabels[?'app.kubernetes.io/name'].orValue('') == 'zabkeeper'
    - message: the operator's claims may not name an existing volume
      expression: >-
        variables.kind == 'PersistentVolumeClaim' && request.operation == 'UPDATE' ?
        object.spec.?volumeName.orValue('') == oldObject.spec.?volumeName.orValue('') :
        variables.isTakenOver || variables.claimSpecs.all(claim, !has(claim.volumeName) && !has(claim.dataSourceRef))
    - message: the operator's pods may have no access to their node
      expression: >-
        variables.podSpecs.all(pod,
        !pod.?hostNetwork.orValue(false) && !pod.?hostPID.orValue(false) && !pod.?hostIPC.orValue(false) &&
        pod.?volumes.orValue([]).all(v, has(v.configMap) || has(v.secret) || has(v.emptyDir) || has(v.persistentVolumeClaim) ||
        has(v.projected) || has(v.downwardAPI))) &&
        variables.containers.all(c, !c.?securityContext.?privileged.orValue(false) &&
        !c.?securityContext.?capabilities.?add.hasValue() && c.?ports.orValue([]).all(port, !has(port.hostPort)))
    - message: the operator's pods must run without root, capabilities and privilege escalation, and with seccomp
      expression: >-
        variables.isTakenOver ||
        variables.podSpecs.all(pod, pod.?securityContext.?runAsNonRoot.orValue(false) && has(pod.securityContext.seccompProfile)) &&
        variables.containers.all(c, !c.?securityContext.?allowPrivilegeEscalation.orValue(true) &&
        'ALL' in c.securityContext.?capabilities.?drop.orValue([])) &&
        (variables.podSpecs + variables.containers).all(part, part.securityContext.?runAsNonRoot.orValue(true) &&
        part.securityContext.?seccompProfile.?type.orValue('') != 'Unconfined' &&
        part.securityContext.?appArmorProfile.?type.orValue('') != 'Unconfined' &&
        !part.securityContext.?seLinuxOptions.?type.hasValue())
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: zabkeeper-operator
  labels:
    app.kubernetes.io/component: admission-policy
spec:
  policyName: zabkeeper-operator
  validationActions: [Deny]
