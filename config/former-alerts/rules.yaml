# Generated from config/prometheus and src/api/former-names.ts by `make generate`; do not edit.
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: zabkeeper-former-names
  namespace: zabkeeper-system
spec:
  groups:
    - name: zabkeeper-former-names
      rules:
        - alert: ZabkeeperElectionsTooOften
          expr: increase(looking_count{job="zabkeeper"}[15m]) > 3
          labels:
            severity: warning
          annotations:
            summary: Member {{ $labels.namespace }}/{{ $labels.pod }} has lost its leader or quorum {{ $value | humanize }} times within 15 minutes.
            description: Clients wait or are disconnected each time. Common causes are slow disks (fsynctime), CPU throttling (nodejs_eventloop_lag_p99_seconds) and packet loss.
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeeperfrequentelections
        - alert: ZabkeeperSnapshotsFail
          expr: increase(snapshot_error_count{job="zabkeeper"}[1h]) > 0
          labels:
            severity: warning
          annotations:
            summary: Member {{ $labels.namespace }}/{{ $labels.pod }} could not write a snapshot.
            description: "Without snapshots, the log grows until the volume is full. The member's log states the reason: kubectl -n {{ $labels.namespace }} logs {{ $labels.pod }}"
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeepersnapshotsfailing
        - alert: ZabkeeperMemberRestartsInALoop
          expr: changes(process_start_time_seconds{job="zabkeeper"}[30m]) > 3
          labels:
            severity: critical
          annotations:
            summary: Member {{ $labels.namespace }}/{{ $labels.pod }} has restarted {{ $value }} times within 30 minutes.
            description: "Its last termination message states the reason: kubectl -n {{ $labels.namespace }} describe pod {{ $labels.pod }}"
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeepermembercrashlooping
        - alert: ZabkeeperReconciliationsFail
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
        - alert: ZabkeeperReconciliationsSlow
          expr: |
            histogram_quantile(0.9, sum by (kind, le) (rate(zabkeeper_operator_reconcile_seconds_bucket{job="zabkeeper-operator"}[10m]))) > 5
          for: 10m
          labels:
            severity: warning
          annotations:
            summary: "{{ $labels.kind }} reconciles are slow: the 90th percentile is {{ $value | humanizeDuration }}."
            description: The operator waits for the Kubernetes API server (zabkeeper_operator_api_request_seconds) or for members that do not answer.
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeeperoperatorreconcileslow
        - alert: ZabkeeperApiRequestsFail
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
        - alert: ZabkeeperOperatorRestartsInALoop
          expr: changes(process_start_time_seconds{job="zabkeeper-operator"}[30m]) > 3
          labels:
            severity: critical
          annotations:
            summary: The operator's pod {{ $labels.namespace }}/{{ $labels.pod }} has restarted {{ $value }} times within 30 minutes.
            description: "The log of the previous container states the reason: kubectl -n {{ $labels.namespace }} logs {{ $labels.pod }} --previous"
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeeperoperatorcrashlooping
        - alert: ZabkeeperManifestRefused
          expr: max by (namespace, name) (zabkeeper_operator_cluster_condition{type="Accepted"}) == 0
          for: 5m
          labels:
            severity: warning
          annotations:
            summary: The operator cannot apply the spec of CoordinationCluster {{ $labels.namespace }}/{{ $labels.name }}.
            description: "Its Accepted condition states which field to change: kubectl -n {{ $labels.namespace }} describe cc {{ $labels.name }}"
            runbook_url: https://zabkeeper.dev/docs/reference/alerts#zabkeeperspecrejected
        - alert: ZabkeeperMembersMissing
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
        - alert: ZabkeeperScheduleNotUnderstood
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
