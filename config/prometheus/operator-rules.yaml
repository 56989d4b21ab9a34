# Alerts from the metrics of the operator. `make generate` writes each runbook_url.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: zabkeeper-operator
  namespace: zabkeeper-system
spec:
  groups:
    - name: zabkeeper-operator
      rules:
        - alert: ZabkeeperOperatorDown
          expr: absent(zabkeeper_operator_leading{job="zabkeeper-operator"} == 1)
          for: 5m
          labels:
            severity: critical
          annotations:
            summary: No replica of the zabkeeper operator is leading.
            description: "Ensembles keep serving, but nothing replaces, restarts or scales their members, and no backups start. Check the operator's pods: kubectl get pods -A -l app.kubernetes.io/name=zabkeeper,app.kubernetes.io/component=operator"
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeeperoperatordown
        - alert: ZabkeeperOperatorReconcileErrors
          expr: |
            sum by (kind) (rate(zabkeeper_operator_reconciliations_total{job="zabkeeper-operator",result="error"}[10m]))
              / sum by (kind) (rate(zabkeeper_operator_reconciliations_total{job="zabkeeper-operator"}[10m])) > 0.2
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "{{ $value | humanizePercentage }} of {{ $labels.kind }} reconciles fail."
            description: The operator's log names the resources and the errors.
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeeperoperatorreconcileerrors
        - alert: ZabkeeperOperatorReconcileSlow
          expr: |
            histogram_quantile(0.9, sum by (kind, le) (rate(zabkeeper_operator_reconcile_seconds_bucket{job="zabkeeper-operator"}[10m]))) > 5
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.kind }} reconciles are slow: the 90th percentile is {{ $value | humanizeDuration }}."
            description: The operator waits for the Kubernetes API server (zabkeeper_operator_api_request_seconds) or for members that do not answer.
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeeperoperatorreconcileslow
        - alert: ZabkeeperOperatorQueueLong
          expr: max by (kind) (zabkeeper_operator_queue_depth{job="zabkeeper-operator"}) > 20
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "{{ $value }} {{ $labels.kind }} resources are waiting to be reconciled."
            description: "Changes to them take effect late. Raise the operator's CPU request, or check why reconciles are slow (zabkeeper_operator_reconcile_seconds)."
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeeperoperatorqueuelong
        - alert: ZabkeeperOperatorApiErrors
          expr: |
            sum(rate(zabkeeper_operator_api_requests_total{job="zabkeeper-operator",status=~"0|403|5.."}[10m]))
              / sum(rate(zabkeeper_operator_api_requests_total{job="zabkeeper-operator"}[10m])) > 0.1
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "{{ $value | humanizePercentage }} of the operator's requests to the Kubernetes API server fail."
            description: With status 403, the operator's ClusterRole is older than its image. Install both from the same release. Otherwise check the API server.
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeeperoperatorapierrors
        - alert: ZabkeeperOperatorCrashLooping
          expr: changes(process_start_time_seconds{job="zabkeeper-operator"}[30m]) > 3
          labels:
            severity: critical
          annotations:
            summary: "The operator's pod {{ $labels.namespace }}/{{ $labels.pod }} has restarted {{ $value }} times within 30 minutes."
            description: "The log of the previous container states the reason: kubectl -n {{ $labels.namespace }} logs {{ $labels.pod }} --previous"
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeeperoperatorcrashlooping
    - name: zabkeeper-clusters
      rules:
        # From the operator's metrics, because an ensemble without running members exports none of its own.
        - alert: ZabkeeperClusterUnavailable
          expr: |
            max by (namespace, name) (zabkeeper_operator_cluster_condition{type="Available"}) == 0
            unless max by (namespace, name) (zabkeeper_operator_cluster_phase{phase=~"Bootstrapping|TakingOver|Hibernated|WakingUp|Deleting"}) == 1
          for: 1m
          labels:
            severity: critical
          annotations:
            summary: "CoordinationCluster {{ $labels.namespace }}/{{ $labels.name }} is unavailable: it serves no clients."
            description: "Its Available condition states the reason: kubectl -n {{ $labels.namespace }} describe cc {{ $labels.name }}"
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeeperclusterunavailable
        - alert: ZabkeeperClusterNotReady
          expr: |
            max by (namespace, name) (zabkeeper_operator_cluster_condition{type="Ready"}) != 1
            unless max by (namespace, name) (zabkeeper_operator_cluster_phase{phase=~"Hibernated|Paused|Deleting"}) == 1
          for: 15m
          labels:
            severity: warning
          annotations:
            summary: "CoordinationCluster {{ $labels.namespace }}/{{ $labels.name }} has not reached its desired state for 15 minutes."
            description: "Its Ready condition states what is missing: kubectl -n {{ $labels.namespace }} describe cc {{ $labels.name }}"
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeeperclusternotready
        - alert: ZabkeeperArchiveFailing
          expr: max by (namespace, name) (zabkeeper_operator_cluster_condition{type="ArchiveHealthy"}) == 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The archive of CoordinationCluster {{ $labels.namespace }}/{{ $labels.name }} lags, is damaged, or cannot be relied on."
            description: "Its ArchiveHealthy condition states the reason: kubectl -n {{ $labels.namespace }} describe cc {{ $labels.name }}"
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeeperarchivefailing
        - alert: ZabkeeperSpecRejected
          expr: max by (namespace, name) (zabkeeper_operator_cluster_condition{type="Accepted"}) == 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: "The operator cannot apply the spec of CoordinationCluster {{ $labels.namespace }}/{{ $labels.name }}."
            description: "Its Accepted condition states which field to change: kubectl -n {{ $labels.namespace }} describe cc {{ $labels.name }}"
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeeperspecrejected
        - alert: ZabkeeperMembersNotReady
          expr: |
            max by (namespace, name) (zabkeeper_operator_cluster_members{state="desired"})
              - max by (namespace, name) (zabkeeper_operator_cluster_members{state="ready"}) > 0
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "{{ $value }} members of CoordinationCluster {{ $labels.namespace }}/{{ $labels.name }} are not ready."
            description: "The Ready condition of the cluster states the reason: kubectl -n {{ $labels.namespace }} describe cc {{ $labels.name }}"
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeepermembersnotready
    - name: zabkeeper-backups
      rules:
        - alert: ZabkeeperBackupTooOld
          expr: |
            time() - max by (namespace, name) (zabkeeper_operator_backup_schedule_last_success_timestamp_seconds)
              > 2 * (max by (namespace, name) (zabkeeper_operator_backup_schedule_next_timestamp_seconds)
                - max by (namespace, name) (zabkeeper_operator_backup_schedule_last_timestamp_seconds)) + 3600
            unless max by (namespace, name) (zabkeeper_operator_backup_schedule_suspended) == 1
          # After a long interval, such as a weekend, the backup that is due now may take as long as its deadline.
          for: 1h
          labels:
            severity: critical
          annotations:
            summary: "The latest successful backup of CoordinationBackupSchedule {{ $labels.namespace }}/{{ $labels.name }} is {{ $value | humanizeDuration }} old."
            description: "The status of the later backups states why they failed: kubectl -n {{ $labels.namespace }} get coordinationbackups -l zabkeeper.dev/schedule={{ $labels.name }}"
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeeperbackuptooold
        - alert: ZabkeeperNoBackup
          expr: |
            max by (namespace, name) (zabkeeper_operator_backup_schedule_last_timestamp_seconds)
            unless max by (namespace, name) (zabkeeper_operator_backup_schedule_last_success_timestamp_seconds)
            unless max by (namespace, name) (zabkeeper_operator_backup_schedule_suspended) == 1
          for: 2h
          labels:
            severity: critical
          annotations:
            summary: "CoordinationBackupSchedule {{ $labels.namespace }}/{{ $labels.name }} has no successful backup."
            description: "The status of its backups states why they failed: kubectl -n {{ $labels.namespace }} describe coordinationbackups -l zabkeeper.dev/schedule={{ $labels.name }}"
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeepernobackup
        # Without a next time, the two alerts above have nothing to compare with.
        - alert: ZabkeeperScheduleInvalid
          expr: |
            max by (namespace, name) (zabkeeper_operator_backup_schedule_suspended) == 0
            unless max by (namespace, name) (zabkeeper_operator_backup_schedule_next_timestamp_seconds)
          for: 10m
          labels:
            severity: critical
          annotations:
            summary: "CoordinationBackupSchedule {{ $labels.namespace }}/{{ $labels.name }} starts no backups: its schedule or time zone is invalid."
            description: "Its Active condition states what to correct: kubectl -n {{ $labels.namespace }} describe coordinationbackupschedule {{ $labels.name }}"
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeeperscheduleinvalid
