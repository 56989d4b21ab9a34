# A part of the Kustomization that applies the resources; see docs/guide/gitops.md. Flux waits while a field is missing.
spec:
  wait: true
  healthCheckExprs:
    - apiVersion: zabkeeper.dev/v1alpha1
      kind: CoordinationCluster
      inProgress: status.observedGeneration != metadata.generation
      failed: status.phase == 'Blocked'
      current: >-
        status.phase in ['Ready', 'Attached', 'Paused', 'Hibernated'] ||
        status.conditions.exists(c, c.type == 'Ready' && c.reason in ['OnTrial', 'TakeOverReverted'])
    - apiVersion: zabkeeper.dev/v1alpha1
      kind: CoordinationBackup
      failed: status.phase == 'Failed'
      current: status.phase == 'Complete'
    - apiVersion: zabkeeper.dev/v1alpha1
      kind: CoordinationBackupSchedule
      inProgress: status.observedGeneration != metadata.generation
      current: status.conditions.exists(c, c.type == 'Active' && c.reason in ['Scheduled', 'Suspended'])
    - apiVersion: zabkeeper.dev/v1alpha1
      kind: CoordinationTenant
      inProgress: status.observedGeneration != metadata.generation
      current: status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')
