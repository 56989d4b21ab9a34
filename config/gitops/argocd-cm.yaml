# A patch for the ConfigMap argocd-cm; see docs/guide/gitops.md.
data:
  resource.customizations.health.zabkeeper.dev_CoordinationCluster: |
    local status = obj.status
    if status == nil or status.observedGeneration ~= obj.metadata.generation then
      return { status = "Progressing", message = "Waiting for the operator" }
    end
    for index = 1, #status.conditions do
      local condition = status.conditions[index]
      if condition.type == "Ready" and (condition.reason == "OnTrial" or condition.reason == "TakeOverReverted") then
        return { status = "Suspended", message = condition.message }
      end
    end
    local byPhase = {
      Ready = "Healthy", Attached = "Healthy", Paused = "Suspended", Hibernated = "Suspended",
      Degraded = "Degraded", Blocked = "Degraded", Unavailable = "Degraded",
    }
    return { status = byPhase[status.phase] or "Progressing", message = status.message or "" }
  resource.customizations.health.zabkeeper.dev_CoordinationBackup: |
    local status = obj.status or { phase = "Pending" }
    local byPhase = { Complete = "Healthy", Failed = "Degraded" }
    return { status = byPhase[status.phase] or "Progressing", message = status.message or "" }
  resource.customizations.health.zabkeeper.dev_CoordinationBackupSchedule: |
    local status = obj.status
    if status == nil or status.observedGeneration ~= obj.metadata.generation then
      return { status = "Progressing", message = "Waiting for the operator" }
    end
    local active = status.conditions[1]
    local byReason = { Scheduled = "Healthy", Suspended = "Suspended" }
    return { status = byReason[active.reason] or "Degraded", message = active.message }
  resource.customizations.health.zabkeeper.dev_CoordinationTenant: |
    local status = obj.status
    if status == nil or status.observedGeneration ~= obj.metadata.generation then
      return { status = "Progressing", message = "Waiting for the operator" }
    end
    local byReason = { AsExpected = "Healthy", Provisioning = "Progressing", ClusterNotAvailable = "Progressing" }
    for index = 1, #status.conditions do
      local condition = status.conditions[index]
      if condition.type == "Ready" then
        return { status = byReason[condition.reason] or "Degraded", message = status.message or "" }
      end
    end
