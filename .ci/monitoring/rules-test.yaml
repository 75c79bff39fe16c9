# Cases for "promtool test rules". Each lists all alerts that fire at a time, so it also shows that the others do not.
rule_files: [../../kv-server/distribution/helm/raft-kv/monitoring/rules.yaml]
evaluation_interval: 1m
tests:
  - name: a short outage and mistakes of clients raise no alert
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x130 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x130 }
      - { series: 'grpc_server_handled_total{job="raft-kv", instance="a", grpc_method="Put", grpc_code="OK"}', values: 0+6000x130 }
      - { series: 'grpc_server_handled_total{job="raft-kv", instance="a", grpc_method="Put", grpc_code="InvalidArgument"}', values: 0+6000x130 }
      - { series: 'grpc_server_handled_total{job="raft-kv", instance="a", grpc_method="Put", grpc_code="Unavailable"}', values: 0x100 200x30 }
    promql_expr_test:
      - expr: &firing count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 104m
        exp_samples: []
      - expr: *firing
        eval_time: 110m
        exp_samples: []
      - expr: *firing
        eval_time: 130m
        exp_samples: []

  - name: an outage burns the budget fast, and the alert ends after it
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x180 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x180 }
      - { series: 'grpc_server_handled_total{job="raft-kv", instance="a", grpc_method="Put", grpc_code="OK"}', values: 0+6000x180 }
      - { series: 'grpc_server_handled_total{job="raft-kv", instance="a", grpc_method="Put", grpc_code="Unavailable"}', values: 0x100 600+600x19 12000x60 }
    promql_expr_test:
      - expr: *firing
        eval_time: 103m
        exp_samples: []
      - expr: *firing
        eval_time: 119m
        exp_samples:
          - { labels: '{alertname="RaftKvErrorBudgetBurnsFast"}', value: 1 }
      - expr: *firing
        eval_time: 160m
        exp_samples: []

  - name: a few slow requests burn the budget slowly
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x200 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x200 }
      - { series: 'grpc_server_handled_total{job="raft-kv", instance="a", grpc_method="Put", grpc_code="OK"}', values: 0+6000x200 }
      - { series: 'grpc_server_handling_seconds_bucket{job="raft-kv", instance="a", grpc_method="Put", le="+Inf"}', values: 0+6000x200 }
      - { series: 'grpc_server_handling_seconds_bucket{job="raft-kv", instance="a", grpc_method="Put", le="0.1"}', values: 0+5880x200 }
    promql_expr_test:
      - expr: *firing
        eval_time: 2h
        exp_samples: []
      - expr: *firing
        eval_time: 190m
        exp_samples:
          - { labels: '{alertname="RaftKvErrorBudgetBurns"}', value: 1 }
      - expr: round(raftkv:error_budget:burn_rate{window="1h"}, 0.5)
        eval_time: 2h
        exp_samples: [{ labels: '{job="raft-kv", sli="latency", window="1h"}', value: 2 }]
      - expr: round(raftkv:error_budget:remaining_ratio, 0.5)
        eval_time: 2h
        exp_samples: [{ labels: '{job="raft-kv", sli="latency"}', value: -1 }]

  - name: a cluster without requests has no burn rate
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x20 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x20 }
      - { series: 'grpc_server_handled_total{job="raft-kv", instance="a", grpc_method="Put", grpc_code="OK"}', values: 5x20 }
      - { series: 'grpc_server_handled_total{job="raft-kv", instance="a", grpc_method="Put", grpc_code="Unavailable"}', values: 5x20 }
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - { expr: "raftkv:error_budget:burn_rate", eval_time: 20m, exp_samples: [] }

  - name: members go down one after the other
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x4 0x15 }
      - { series: 'up{job="raft-kv", instance="b"}', values: 1x14 0x5 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x4 stale }
      - { series: 'raft_has_leader{job="raft-kv", instance="b"}', values: 1x9 0x4 stale }
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples: []
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="RaftKvMemberDown"}', value: 1 }
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="RaftKvMemberDown"}', value: 1 }
          - { labels: '{alertname="RaftKvNoLeader"}', value: 1 }
      - expr: *firing
        eval_time: 19m
        exp_samples:
          - { labels: '{alertname="RaftKvMemberDown"}', value: 2 }
          - { labels: '{alertname="RaftKvNoLeader"}', value: 1 }

  - name: a healthy cluster does not hide one in another namespace
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a", namespace="shop"}', values: 1x5 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a", namespace="shop"}', values: 1x5 }
      - { series: 'up{job="raft-kv", instance="a", namespace="test"}', values: 1x5 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a", namespace="test"}', values: 0x5 }
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples:
          - { labels: '{alertname="RaftKvNoLeader"}', value: 1 }

  - name: a job with another name is not covered
    interval: 1m
    input_series:
      - { series: 'up{job="etcd", instance="a"}', values: 0x10 }
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - { labels: '{alertname="RaftKvNoMetrics"}', value: 1 }

  - name: a rolling restart is not unstable, but five changes of leader are
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x50 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x50 }
      - { series: 'raft_leaders_seen_total{job="raft-kv", instance="a"}', values: 1x20 2 3 4x20 5 6 7 8 9x3 }
    promql_expr_test:
      - expr: *firing
        eval_time: 25m
        exp_samples: []
      - expr: *firing
        eval_time: 50m
        exp_samples:
          - { labels: '{alertname="RaftKvUnstable"}', value: 1 }

  - name: a slow disk makes a member lag
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x30 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x30 }
      - { series: 'raft_force_seconds_count{job="raft-kv", instance="a"}', values: 0+100x30 }
      - { series: 'raft_force_seconds_sum{job="raft-kv", instance="a"}', values: 0+1x10 60+50x19 }
      - { series: 'raft_peer_lag_entries{job="raft-kv", instance="a", peer="b"}', values: 0x10 20000x19 }
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="RaftKvSlowDisk"}', value: 1 }
          - { labels: '{alertname="RaftKvMemberLags"}', value: 1 }

  - name: lasting refusals of another cluster and a waiting migration are reported
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x30 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x30 }
      - { series: 'raft_transport_refused_streams_total{job="raft-kv", instance="a", reason="other_cluster"}', values: 0x6 4x4 4+120x18 }
      - { series: 'raftkv_keyspace_migration_needed_bytes{job="raft-kv", instance="a", keyspace="k"}', values: 0x10 9e7x19 }
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="RaftKvSplitBrain"}', value: 1 }
          - { labels: '{alertname="RaftKvMigrationWaitsForSpace"}', value: 1 }

  - name: lost entries are reported even if no scrape has seen the gauge
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x30 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x30 }
      - { series: 'raft_peer_lost_entries{job="raft-kv", instance="a", peer="b"}', values: 0x30 }
      - { series: 'raft_lost_entries_reports_total{job="raft-kv", instance="a"}', values: 0x10 1x19 }
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="RaftKvMemberLostEntries"}', value: 1 }

  - name: lost entries are reported even after an election has hidden them
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x90 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x90 }
      - { series: 'raft_peer_lost_entries{job="raft-kv", instance="a", peer="b"}', values: 0x10 5 0x78 }
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []
      - expr: *firing
        eval_time: 40m
        exp_samples:
          - { labels: '{alertname="RaftKvMemberLostEntries"}', value: 1 }
      - expr: *firing
        eval_time: 80m
        exp_samples: []

  - name: a member that waits for a snapshot lags, however few entries it lacks
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x30 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x30 }
      - { series: 'raft_peer_lag_entries{job="raft-kv", instance="a", peer="b"}', values: 110x30 }
      - { series: 'raft_peer_state{job="raft-kv", instance="a", peer="b"}', values: 2x10 3x5 1 3x12 }
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples: []
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="RaftKvMemberLags"}', value: 1 }

  - name: clocks differ by their time or by their rate
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x20 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x20 }
      - { series: 'raftkv_peer_clock_offset_seconds{job="raft-kv", instance="a", peer="b"}', values: 0.5x9 -3x10 }
      - { series: 'raftkv_peer_clock_offset_seconds{job="raft-kv", instance="a", peer="c"}', values: NaN 0x19 }
      - { series: 'raftkv_peer_clock_drift_ratio{job="raft-kv", instance="a", peer="c"}', values: 0x9 0.2x10 }
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - { labels: '{alertname="RaftKvClocksDiffer"}', value: 2 }

  - name: settings may differ during a rollout
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x70 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x70 }
      - { series: 'raftkv_setting_info{job="raft-kv", instance="a", flag="max-txn-ops", value="128"}', values: 1x70 }
      - { series: 'raftkv_setting_info{job="raft-kv", instance="b", flag="max-txn-ops", value="256"}', values: 1x70 }
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples: []
      - expr: *firing
        eval_time: 65m
        exp_samples:
          - { labels: '{alertname="RaftKvSettingsDiffer"}', value: 1 }

  - name: a small disk is not almost full because it is small
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x20 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x20 }
      - { series: 'raftkv_disk_size_bytes{job="raft-kv", instance="a"}', values: 4e9x20 }
      - { series: 'raftkv_disk_free_bytes{job="raft-kv", instance="a"}', values: 3e9x9 5e8x10 }
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="RaftKvDiskAlmostFull"}', value: 1 }

  - name: a growing store is reported before it reaches its quota
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x200 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x200 }
      - { series: 'raftkv_db_bytes{job="raft-kv", instance="a"}', values: 0+5x200 }
      - { series: 'raftkv_quota_bytes{job="raft-kv", instance="a"}', values: 1000x200 }
      - { series: 'etcd_server_quota_backend_bytes{job="raft-kv", instance="a"}', values: 1000x200 }
      - { series: 'raftkv_alarms{job="raft-kv", instance="a", alarm="NOSPACE"}', values: 0x199 1 }
    promql_expr_test:
      - expr: *firing
        eval_time: 30m
        exp_samples: []
      - expr: *firing
        eval_time: 70m
        exp_samples:
          - { labels: '{alertname="RaftKvFullWithinADay"}', value: 1 }
      - expr: *firing
        eval_time: 170m
        exp_samples:
          - { labels: '{alertname="RaftKvFullWithinADay"}', value: 1 }
          - { labels: '{alertname="RaftKvQuotaAlmostReached"}', value: 1 }
      - expr: *firing
        eval_time: 200m
        exp_samples:
          - { labels: '{alertname="RaftKvFullWithinADay"}', value: 1 }
          - { labels: '{alertname="RaftKvQuotaAlmostReached"}', value: 1 }
          - { labels: '{alertname="RaftKvAlarm"}', value: 1 }

  - name: leases approach their limit
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x20 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x20 }
      - { series: 'raftkv_leases{job="raft-kv", instance="a"}', values: 1000x9 210000x10 }
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 16m
        exp_samples:
          - { labels: '{alertname="RaftKvManyLeases"}', value: 1 }

  - name: a certificate becomes urgent two days before it expires
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x30 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x30 }
      - { series: 'raftkv_certificate_expiry_timestamp_seconds{job="raft-kv", instance="a", port="peer"}', values: 9000000x9 900000x9 90000x10 }
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="RaftKvCertificateExpires"}', value: 1 }
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - { labels: '{alertname="RaftKvCertificateExpires"}', value: 2 }

  - name: a certificate for 40 minutes counts only in its last quarter
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x40 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x40 }
      - { series: 'raftkv_certificate_start_timestamp_seconds{job="raft-kv", instance="a", port="peer"}', values: 0x40 }
      - { series: 'raftkv_certificate_expiry_timestamp_seconds{job="raft-kv", instance="a", port="peer"}', values: 2400x40 }
    promql_expr_test:
      - expr: *firing
        eval_time: 29m
        exp_samples: []
      - expr: *firing
        eval_time: 31m
        exp_samples:
          - { labels: '{alertname="RaftKvCertificateExpires"}', value: 1 }
      - expr: *firing
        eval_time: 36m
        exp_samples:
          - { labels: '{alertname="RaftKvCertificateExpires"}', value: 2 }

  - name: a keyspace without a running replica is unavailable although no leader can record that
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x20 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x9 0x10 }
      - { series: 'raftkv_keyspace_condition{job="raft-kv", instance="a", keyspace="solo", condition="ready"}', values: 1x20 }
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - { labels: '{alertname="RaftKvNoLeader"}', value: 1 }
          - { labels: '{alertname="RaftKvKeyspaceUnavailable"}', value: 1 }

  - name: TLS files may be unusable during a renewal, but not for long
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x30 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x30 }
      - { series: 'raftkv_tls_files_usable{job="raft-kv", instance="a", port="peer"}', values: 1x3 0 1x5 0x15 }
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="RaftKvTlsFilesUnusable"}', value: 1 }

  - name: backups fail and then stay away
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x1650 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x1650 }
      - { series: 'raftkv_backups_sent_total{job="raft-kv", instance="a"}', values: 0x10 1x1640 }
      - { series: 'raftkv_backups_failed_total{job="raft-kv", instance="a"}', values: 0x30 1x1620 }
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples: []
      - expr: *firing
        eval_time: 40m
        exp_samples:
          - { labels: '{alertname="RaftKvBackupFailed"}', value: 1 }
      - expr: *firing
        eval_time: 25h
        exp_samples: []
      - expr: *firing
        eval_time: 1650m
        exp_samples:
          - { labels: '{alertname="RaftKvNoBackup"}', value: 1 }

  - name: backups of default go on, while those of another keyspace fail and stay away
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x1650 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x1650 }
      - { series: 'raftkv_backups_sent_total{job="raft-kv", instance="a"}', values: 0x10 1x1440 2x200 }
      - { series: 'raftkv_keyspace_backups_sent_total{job="raft-kv", instance="a", keyspace="jobs"}', values: 0x10 1x1440 2x200 }
      - { series: 'raftkv_keyspace_backups_sent_total{job="raft-kv", instance="a", keyspace="events"}', values: 0x10 1x1640 }
      - { series: 'raftkv_keyspace_backups_failed_total{job="raft-kv", instance="a", keyspace="events"}', values: 0x1450 1x200 }
    promql_expr_test:
      - expr: *firing
        eval_time: 23h
        exp_samples: []
      - expr: *firing
        eval_time: 25h
        exp_samples:
          - { labels: '{alertname="RaftKvBackupFailed"}', value: 1 }
      - expr: *firing
        eval_time: 1650m
        exp_samples:
          - { labels: '{alertname="RaftKvKeyspaceNoBackup"}', value: 1 }

  - name: the audit log loses lines
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x20 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x20 }
      - { series: 'raftkv_audit_lost_total{job="raft-kv", instance="a"}', values: 0x9 7x10 }
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 12m
        exp_samples:
          - { labels: '{alertname="RaftKvAuditLinesLost"}', value: 1 }

  - name: trouble in keyspaces raises alerts, and a keyspace without a quota or a joining replica does not
    interval: 1m
    input_series:
      - { series: 'up{job="raft-kv", instance="a"}', values: 1x30 }
      - { series: 'raft_has_leader{job="raft-kv", instance="a"}', values: 1x30 }
      - { series: 'raftkv_keyspace_condition{job="raft-kv", instance="a", keyspace="lost", condition="no_majority"}', values: 1x30 }
      - { series: 'raftkv_keyspace_condition{job="raft-kv", instance="a", keyspace="few", condition="degraded"}', values: 1x30 }
      - { series: 'raftkv_keyspace_has_leader{job="raft-kv", instance="a", keyspace="few"}', values: 1x30 }
      - { series: 'raftkv_keyspace_has_leader{job="raft-kv", instance="b", keyspace="few"}', values: 0x30 }
      - { series: 'raftkv_keyspace_behind_entries{job="raft-kv", instance="a", keyspace="few"}', values: 0x30 }
      - { series: 'raftkv_keyspace_behind_entries{job="raft-kv", instance="b", keyspace="few"}', values: 110x30 }
      - { series: 'raftkv_keyspace_db_bytes{job="raft-kv", instance="a", keyspace="few"}', values: 900x30 }
      - { series: 'raftkv_keyspace_quota_bytes{job="raft-kv", instance="a", keyspace="few"}', values: 0x30 }
      - { series: 'raftkv_keyspace_db_bytes{job="raft-kv", instance="a", keyspace="full"}', values: 900x30 }
      - { series: 'raftkv_keyspace_quota_bytes{job="raft-kv", instance="a", keyspace="full"}', values: 1000x30 }
      - { series: 'raftkv_keyspace_alarms{job="raft-kv", instance="a", keyspace="full", alarm="NOSPACE"}', values: 1x30 }
    promql_expr_test:
      - expr: *firing
        eval_time: 20m
        exp_samples:
          - { labels: '{alertname="RaftKvKeyspaceUnavailable"}', value: 1 }
          - { labels: '{alertname="RaftKvKeyspaceDegraded"}', value: 1 }
          - { labels: '{alertname="RaftKvKeyspaceReplicaLags"}', value: 1 }
          - { labels: '{alertname="RaftKvKeyspaceAlarm"}', value: 1 }
          - { labels: '{alertname="RaftKvKeyspaceQuotaAlmostReached"}', value: 1 }
