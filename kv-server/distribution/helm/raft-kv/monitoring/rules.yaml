# Recording rules and alerts for Prometheus. They cover every job whose name contains "raft-kv". The targets with the same
# labels "job" and "namespace" are one cluster; outside of Kubernetes, there is no namespace.
# The annotation "runbook" names a section of the manual, relative to the clone or the unpacked archive.
groups:
  # The two service level indicators, for requests that read or write keys:
  #   availability: the share of requests that did not fail through a fault of the cluster
  #   latency:      the share of requests that took at most 100 ms
  - name: raft-kv-objectives
    rules:
      # Change the objectives here. They apply to 30 days.
      - record: raftkv:objective:ratio
        expr: vector(0.999)
        labels: { sli: availability }
      - record: raftkv:objective:ratio
        expr: vector(0.99)
        labels: { sli: latency }

      - record: raftkv:requests:rate5m
        expr: >
          sum by (namespace, job) (rate(grpc_server_handled_total{job=~".*raft-kv.*", grpc_method=~"Range|Put|DeleteRange|Txn"}[5m]))
      - record: raftkv:bad_requests:rate5m
        expr: >
          sum by (namespace, job) (rate(grpc_server_handled_total{job=~".*raft-kv.*", grpc_method=~"Range|Put|DeleteRange|Txn",
            grpc_code=~"Unknown|Internal|Unavailable|DataLoss|DeadlineExceeded|ResourceExhausted"}[5m]))
        labels: { sli: availability }
      - record: raftkv:bad_requests:rate5m
        expr: >
          sum by (namespace, job) (
            rate(grpc_server_handling_seconds_bucket{job=~".*raft-kv.*", grpc_method=~"Range|Put|DeleteRange|Txn", le="+Inf"}[5m])
            - ignoring (le)
            rate(grpc_server_handling_seconds_bucket{job=~".*raft-kv.*", grpc_method=~"Range|Put|DeleteRange|Txn", le="0.1"}[5m]))
        labels: { sli: latency }

      # The requests that may be bad, by the objective.
      - record: raftkv:allowed_bad_requests:rate5m
        expr: raftkv:requests:rate5m * on () group_left (sli) (1 - raftkv:objective:ratio{sli="availability"})
        labels: { sli: availability }
      - record: raftkv:allowed_bad_requests:rate5m
        expr: raftkv:requests:rate5m * on () group_left (sli) (1 - raftkv:objective:ratio{sli="latency"})
        labels: { sli: latency }

      # At a burn rate of 1, the error budget lasts exactly 30 days. There is no value without requests.
      - record: raftkv:error_budget:burn_rate
        expr: raftkv:bad_requests:rate5m / (raftkv:allowed_bad_requests:rate5m > 0)
        labels: { window: 5m }
      - record: raftkv:error_budget:burn_rate
        expr: sum_over_time(raftkv:bad_requests:rate5m[30m]) / (sum_over_time(raftkv:allowed_bad_requests:rate5m[30m]) > 0)
        labels: { window: 30m }
      - record: raftkv:error_budget:burn_rate
        expr: sum_over_time(raftkv:bad_requests:rate5m[1h]) / (sum_over_time(raftkv:allowed_bad_requests:rate5m[1h]) > 0)
        labels: { window: 1h }
      - record: raftkv:error_budget:burn_rate
        expr: sum_over_time(raftkv:bad_requests:rate5m[6h]) / (sum_over_time(raftkv:allowed_bad_requests:rate5m[6h]) > 0)
        labels: { window: 6h }
      - record: raftkv:error_budget:burn_rate
        expr: sum_over_time(raftkv:bad_requests:rate5m[3d]) / (sum_over_time(raftkv:allowed_bad_requests:rate5m[3d]) > 0)
        labels: { window: 3d }
      # Covers less than 30 days if Prometheus keeps less, which it does by default.
      - record: raftkv:error_budget:remaining_ratio
        expr: 1 - sum_over_time(raftkv:bad_requests:rate5m[30d]) / (sum_over_time(raftkv:allowed_bad_requests:rate5m[30d]) > 0)

      # The long window shows that the loss matters, the short one that it continues.
      - alert: RaftKvErrorBudgetBurnsFast
        expr: >
          max without (window) (
            (raftkv:error_budget:burn_rate{window="1h"} > 14.4 and ignoring (window) raftkv:error_budget:burn_rate{window="5m"} > 14.4)
            or
            (raftkv:error_budget:burn_rate{window="6h"} > 6 and ignoring (window) raftkv:error_budget:burn_rate{window="30m"} > 6))
        for: 5m
        labels: { severity: critical }
        annotations:
          runbook: kv-server/docs/troubleshooting.md#slow-requests
          summary: "At this rate, the error budget for {{ $labels.sli }} lasts less than five days. Run kvctl diagnose."
      - alert: RaftKvErrorBudgetBurns
        expr: >
          max without (window) (
            raftkv:error_budget:burn_rate{window="3d"} > 1 and ignoring (window) raftkv:error_budget:burn_rate{window="6h"} > 1)
        for: 3h
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/troubleshooting.md#slow-requests
          summary: "At this rate, the cluster misses its objective for {{ $labels.sli }}. Look for slow requests in the logs."

  - name: raft-kv-members
    rules:
      - alert: RaftKvNoLeader
        expr: max by (namespace, job) (raft_has_leader{job=~".*raft-kv.*"} or 0 * up{job=~".*raft-kv.*"}) == 0
        for: 30s
        labels: { severity: critical }
        annotations:
          runbook: kv-server/docs/troubleshooting.md#no-leader
          summary: >-
            No member reports a leader, so the cluster probably accepts no writes. Start the members that are down. If kvctl
            diagnose finds nothing, Prometheus reaches none of them: check its certificate.
      - alert: RaftKvNoMetrics
        expr: absent(up{job=~".*raft-kv.*"})
        for: 5m
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/monitoring.md#prometheus-and-grafana
          summary: "Prometheus has no target in a job whose name contains raft-kv, so no other alert can fire."
      - alert: RaftKvMemberDown
        expr: up{job=~".*raft-kv.*"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/troubleshooting.md#a-server-that-does-not-answer
          summary: "{{ $labels.instance }} does not answer. The cluster needs a majority of its members."
      # State 3: it waits for a snapshot, which may not fit on a disk.
      - alert: RaftKvMemberLags
        expr: >
          max by (namespace, job, peer) (
            raft_peer_lag_entries{job=~".*raft-kv.*"} > 10000 or max_over_time(raft_peer_state{job=~".*raft-kv.*"}[2m]) == 3)
        for: 10m
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/troubleshooting.md#a-member-lags-behind
          summary: "Member {{ $labels.peer }} (see kvctl member list) does not catch up."
      # It lasts for an hour, because the next election hides the problem without solving it. The counter is for an election
      # that ends the gauge before it is scraped.
      - alert: RaftKvSplitBrain
        expr: rate(raft_transport_refused_streams_total{job=~".*raft-kv.*", reason=~"other_cluster|other_bootstrap"}[3m]) > 0
        for: 3m
        labels: { severity: critical }
        annotations:
          runbook: kv-server/docs/split-brain.md#split-brain-after-data-loss
          summary: "{{ $labels.instance }} refuses members of another cluster. Both sides may accept writes."
      - alert: RaftKvMemberLostEntries
        expr: >
          max by (namespace, job, peer) (max_over_time(raft_peer_lost_entries{job=~".*raft-kv.*"}[1h])) > 0
          or (increase(raft_lost_entries_reports_total{job=~".*raft-kv.*"}[1h]) > 0
            unless on (namespace, job) max_over_time(raft_peer_lost_entries{job=~".*raft-kv.*"}[1h]) > 0)
        labels: { severity: critical }
        annotations:
          runbook: kv-server/docs/replace-member.md#a-damaged-member
          summary: >-
            {{ if $labels.peer }}Member {{ $labels.peer }} (see kvctl member list){{ else }}The member that the log of
            {{ $labels.instance }} names{{ end }} has lost acknowledged entries. Rebuild it.
      - alert: RaftKvUnstable
        expr: max by (namespace, job) (increase(raft_leaders_seen_total{job=~".*raft-kv.*"}[15m])) > 4.5
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/sizing.md#timeouts
          summary: "The leader has changed five times within 15 minutes. Look for a slow disk or network."
      - alert: RaftKvSlowDisk
        expr: rate(raft_force_seconds_sum{job=~".*raft-kv.*"}[5m]) / rate(raft_force_seconds_count{job=~".*raft-kv.*"}[5m]) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/troubleshooting.md#slow-fsync
          summary: "{{ $labels.instance }} needs more than 100 ms to force a batch to its disk."
      - alert: RaftKvClocksDiffer
        expr: >
          abs(raftkv_peer_clock_offset_seconds{job=~".*raft-kv.*"}) > 1 or abs(raftkv_peer_clock_drift_ratio{job=~".*raft-kv.*"}) > 0.1
        for: 5m
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/troubleshooting.md#clocks-or-flags-differ
          summary: "The clocks of {{ $labels.instance }} and member {{ $labels.peer }} differ. Check NTP on both."
      - alert: RaftKvSettingsDiffer
        expr: count by (namespace, job, flag) (count by (namespace, job, flag, value) (raftkv_setting_info{job=~".*raft-kv.*"})) > 1
        for: 1h
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/troubleshooting.md#clocks-or-flags-differ
          summary: "The members have different values for --{{ $labels.flag }}."
      - alert: RaftKvAlarm
        expr: max by (namespace, job, alarm) (raftkv_alarms{job=~".*raft-kv.*"}) > 0
        labels: { severity: critical }
        annotations:
          runbook: kv-server/docs/troubleshooting.md#alarms
          summary: "The alarm {{ $labels.alarm }} is active, and puts are refused: see kvctl alarm list."

  - name: raft-kv-keyspaces
    rules:
      # Every member reports the condition of every keyspace. The others may still report a former one, and all do while
      # the cluster has no leader. A keyspace without any running replica then shows only by its missing metrics.
      - alert: RaftKvKeyspaceUnavailable
        expr: >
          max by (namespace, job, keyspace) (raftkv_keyspace_condition{job=~".*raft-kv.*", condition=~"no_majority|starting"})
          or max by (namespace, job, keyspace) (raftkv_keyspace_has_leader{job=~".*raft-kv.*"}) == 0
          or (max by (namespace, job, keyspace) (raftkv_keyspace_condition{job=~".*raft-kv.*"})
            unless on (namespace, job, keyspace) raftkv_keyspace_has_leader
            unless on (namespace, job) raft_has_leader == 1)
        for: 1m
        labels: { severity: critical }
        annotations:
          runbook: kv-server/docs/keyspaces-operation.md#a-keyspace-without-a-majority
          summary: "The keyspace {{ $labels.keyspace }} serves no client: see kvctl diagnose."
      - alert: RaftKvKeyspaceDegraded
        expr: max by (namespace, job, keyspace) (raftkv_keyspace_condition{job=~".*raft-kv.*", condition="degraded"})
        for: 15m
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/keyspaces-operation.md#conditions
          summary: "The keyspace {{ $labels.keyspace }} lacks replicas: see kvctl keyspace status."
      - alert: RaftKvKeyspaceReplicaLags
        expr: raftkv_keyspace_behind_entries{job=~".*raft-kv.*"} > 0
        for: 15m
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/troubleshooting.md#a-member-lags-behind
          summary: "The replica of {{ $labels.keyspace }} on {{ $labels.instance }} does not catch up: see kvctl diagnose."
      - alert: RaftKvKeyspaceAlarm
        expr: max by (namespace, job, keyspace, alarm) (raftkv_keyspace_alarms{job=~".*raft-kv.*"}) > 0
        labels: { severity: critical }
        annotations:
          runbook: kv-server/docs/keyspaces-operation.md#quota-and-alarms
          summary: "The keyspace {{ $labels.keyspace }} refuses puts because of the alarm {{ $labels.alarm }}: see kvctl diagnose."
      - alert: RaftKvKeyspaceQuotaAlmostReached
        expr: max by (namespace, job, keyspace) (raftkv_keyspace_db_bytes{job=~".*raft-kv.*"} / (raftkv_keyspace_quota_bytes > 0)) > 0.8
        for: 1m
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/keyspaces-operation.md#quota-and-alarms
          summary: "The keyspace {{ $labels.keyspace }} has used 80 % of its quota. Compact it, or raise the quota."

  - name: raft-kv-capacity
    rules:
      # A member refuses puts below 65 MiB.
      - alert: RaftKvDiskAlmostFull
        expr: >
          raftkv_disk_free_bytes{job=~".*raft-kv.*"} < 5e9 and raftkv_disk_free_bytes < 0.15 * raftkv_disk_size_bytes
          or raftkv_disk_free_bytes{job=~".*raft-kv.*"} < 200e6
        for: 1m
        labels: { severity: critical }
        annotations:
          runbook: kv-server/docs/disk-full.md#a-full-disk
          summary: "{{ $labels.instance }} has only {{ $value | humanize1024 }}B free. Compact, or enlarge the disk."
      - alert: RaftKvQuotaAlmostReached
        expr: raftkv_db_bytes{job=~".*raft-kv.*"} > 0.8 * raftkv_quota_bytes
        for: 1m
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/space.md#quota
          summary: "{{ $labels.instance }} has used 80 % of quota-backend-bytes. Compact, or raise the quota."
      - alert: RaftKvMigrationWaitsForSpace
        expr: raftkv_migration_needed_bytes{job=~".*raft-kv.*"} > 0 or raftkv_keyspace_migration_needed_bytes{job=~".*raft-kv.*"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/sizing.md#large-stores
          summary: "{{ $labels.instance }} needs {{ $value | humanize1024 }}B to migrate its store. Enlarge the disk, or raise the quota."
      # Without a quota, etcd_server_quota_backend_bytes is what the disk can hold.
      - alert: RaftKvFullWithinADay
        expr: predict_linear(raftkv_db_bytes{job=~".*raft-kv.*"}[6h], 86400) > etcd_server_quota_backend_bytes
        for: 1h
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/space.md#compaction
          summary: "At this rate, the store of {{ $labels.instance }} is full within a day. Is the history compacted?"
      - alert: RaftKvManyLeases
        expr: max by (namespace, job) (raftkv_leases{job=~".*raft-kv.*"}) > 200000
        for: 5m
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/limits.md#requests-and-connections
          summary: "The cluster has more than 200 000 leases, and refuses new ones at 250 000."

  - name: raft-kv-upkeep
    rules:
      # Programs renew short-lived certificates when a third of the time is left.
      - alert: RaftKvCertificateExpires
        expr: >
          raftkv_certificate_expiry_timestamp_seconds{job=~".*raft-kv.*"} - time() < 14 * 86400
          unless raftkv_certificate_expiry_timestamp_seconds - time()
            > (raftkv_certificate_expiry_timestamp_seconds - raftkv_certificate_start_timestamp_seconds) / 4
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/tls.md#renew-certificates
          summary: "The {{ $labels.port }} certificate of {{ $labels.instance }} expires within two weeks."
      - alert: RaftKvCertificateExpires
        expr: >
          raftkv_certificate_expiry_timestamp_seconds{job=~".*raft-kv.*"} - time() < 2 * 86400
          unless raftkv_certificate_expiry_timestamp_seconds - time()
            > (raftkv_certificate_expiry_timestamp_seconds - raftkv_certificate_start_timestamp_seconds) / 8
        labels: { severity: critical }
        annotations:
          runbook: kv-server/docs/tls.md#renew-certificates
          summary: "The {{ $labels.port }} certificate of {{ $labels.instance }} expires within two days."
      - alert: RaftKvTlsFilesUnusable
        expr: raftkv_tls_files_usable{job=~".*raft-kv.*"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/tls.md#renew-certificates
          summary: "The {{ $labels.port }} TLS files of {{ $labels.instance }} would fail at a restart. Its log says why."
      - alert: RaftKvBackupFailed
        expr: >
          increase(raftkv_backups_failed_total{job=~".*raft-kv.*"}[1h]) > 0
          or increase(raftkv_keyspace_backups_failed_total{job=~".*raft-kv.*"}[1h]) > 0
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/backup.md#a-backup-has-failed
          summary: '{{ $labels.instance }} could not send a backup of {{ or $labels.keyspace "default" }}: see its log.'
      - alert: RaftKvNoBackup
        expr: sum by (namespace, job) (increase(raftkv_backups_sent_total{job=~".*raft-kv.*"}[1h])) == 0
        for: 26h
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/backup.md#2-schedule-daily-backups
          summary: "No member has sent a backup for more than a day."
      - alert: RaftKvKeyspaceNoBackup
        expr: sum by (namespace, job, keyspace) (increase(raftkv_keyspace_backups_sent_total{job=~".*raft-kv.*"}[1h])) == 0
        for: 26h
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/backup.md#2-schedule-daily-backups
          summary: "The keyspace {{ $labels.keyspace }} has had no backup for more than a day: use snapshot save --all-keyspaces."
      - alert: RaftKvAuditLinesLost
        expr: increase(raftkv_audit_lost_total{job=~".*raft-kv.*"}[15m]) > 0
        labels: { severity: warning }
        annotations:
          runbook: kv-server/docs/audit-log.md#lost-lines
          summary: "{{ $labels.instance }} cannot write its audit log: see its log."
