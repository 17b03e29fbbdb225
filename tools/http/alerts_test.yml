# A healthy cluster causes no alert, and each alert fires when it should: promtool test rules.
rule_files:
  - alerts.yml

evaluation_interval: 30s

tests:
  - name: a healthy cluster with a slow moment
    interval: 10s
    input_series:
      - {series: 'up{job="a",instance="1"}', values: '1x200'}
      - {series: 'troupe_info{job="a",instance="1",version="2"}', values: '1x200'}
      - {series: 'troupe_ready{job="a",instance="1"}', values: '1x50 0x5 1x145'}
      - {series: 'troupe_leader_id{job="a",instance="1"}', values: '1x50 0 2x149'}
      - {series: 'troupe_leader_id{job="a",instance="2"}', values: '1x50 2x150'}
      - {series: 'troupe_leader_changes_total{job="a",instance="1"}', values: '1x50 2x150'}
      - {series: 'troupe_disk_full{job="a",instance="1"}', values: '0x200'}
      - {series: 'troupe_disk_free_bytes{job="a",instance="1"}', values: '9e9x50 1e9x4 9e9x146'}
      - {series: 'troupe_disk_used_bytes{job="a",instance="1",part="log"}', values: '1e9x200'}
      - {series: 'troupe_disk_used_bytes{job="a",instance="1",part="snapshots"}', values: '1e9x200'}
      - {series: 'troupe_log_sync_seconds_bucket{job="a",instance="1",le="0.01"}', values: '0+100x200'}
      - {series: 'troupe_log_sync_seconds_bucket{job="a",instance="1",le="+Inf"}', values: '0+100x200'}
      - {series: 'troupe_follower_silent_seconds{job="a",instance="1",follower="2"}', values: '0x50 20x4 0x146'}
      - {series: 'troupe_follower_lag_entries{job="a",instance="1",follower="2"}', values: '0x50 9000x4 0x146'}
      - {series: 'troupe_log_incomplete{job="a",instance="1"}', values: '0x200'}
      - {series: 'troupe_state_lost{job="a",instance="1"}', values: '0x200'}
      - {series: 'troupe_machine_halted{job="a",instance="1",reason="diverged"}', values: '0x200'}
      - {series: 'troupe_machine_halted{job="a",instance="1",reason="version"}', values: '0x200'}
      - {series: 'troupe_digests_disputed{job="a",instance="1"}', values: '0x200'}
      - {series: 'troupe_client_connections{job="a",instance="1"}', values: '50x200'}
      - {series: 'troupe_client_connections_max{job="a",instance="1"}', values: '100x200'}
      - {series: 'troupe_refusals_total{job="a",instance="1",answer="BUSY"}', values: '0x50 9x150'}
      - {series: 'troupe_certificate_expiry_timestamp_seconds{job="a",instance="1",flag="tls_cert"}', values: '1300000x200'}
      - {series: 'troupe_stderr_dropped_lines_total{job="a",instance="1"}', values: '7x200'}
      - {series: 'troupe_clock_skew_seconds{job="a",instance="1"}', values: '1x50 -60x4 0x146'}
      - {series: 'troupe_time_offset_seconds{job="a",instance="1"}', values: '3600x200'}
    promql_expr_test:
      - expr: sum by (alertname) (sum_over_time(ALERTS{alertstate="firing"}[30m]))
        eval_time: 30m
        exp_samples: []

  - name: everything is wrong
    interval: 4m
    input_series:
      - {series: 'up{job="a",instance="1"}', values: '1 0x40'}
      - {series: 'troupe_info{job="a",instance="1",version="2"}', values: '1x40'}
      - {series: 'troupe_info{job="a",instance="2",version="2",commit="other"}', values: '1x40'}
      - {series: 'troupe_ready{job="a",instance="1"}', values: '0x40'}
      - {series: 'troupe_leader_id{job="a",instance="1"}', values: '0x40'}
      - {series: 'troupe_disk_full{job="a",instance="1"}', values: '1x40'}
      - {series: 'troupe_disk_free_bytes{job="a",instance="1"}', values: '1.5e9x40'}
      - {series: 'troupe_disk_used_bytes{job="a",instance="1",part="log"}', values: '1e9x40'}
      - {series: 'troupe_disk_used_bytes{job="a",instance="1",part="snapshots"}', values: '1e9x40'}
      - {series: 'troupe_follower_silent_seconds{job="a",instance="1",follower="2"}', values: '20x40'}
      - {series: 'troupe_follower_lag_entries{job="a",instance="1",follower="2"}', values: '9000x40'}
      - {series: 'troupe_log_incomplete{job="a",instance="1"}', values: '1x40'}
      - {series: 'troupe_state_lost{job="a",instance="1"}', values: '1x40'}
      - {series: 'troupe_machine_halted{job="a",instance="1",reason="diverged"}', values: '1x40'}
      - {series: 'troupe_machine_halted{job="a",instance="2",reason="version"}', values: '1x40'}
      - {series: 'troupe_digests_disputed{job="a",instance="1"}', values: '1x40'}
      - {series: 'troupe_client_connections{job="a",instance="1"}', values: '95x40'}
      - {series: 'troupe_client_connections_max{job="a",instance="1"}', values: '100x40'}
      - {series: 'troupe_certificate_expiry_timestamp_seconds{job="a",instance="1",flag="tls_cert"}', values: '1210000x40'}
      - {series: 'troupe_stderr_dropped_lines_total{job="a",instance="1"}', values: '0+5x40'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 150m
        exp_samples:
          - {labels: '{alertname="TroupeNodeDown"}', value: 1}
          - {labels: '{alertname="TroupeNoLeader"}', value: 1}
          - {labels: '{alertname="TroupeNotReady"}', value: 1}
          - {labels: '{alertname="TroupeDiskFull"}', value: 1}
          - {labels: '{alertname="TroupeDiskSpaceLow"}', value: 1}
          - {labels: '{alertname="TroupeFollowerSilent"}', value: 1}
          - {labels: '{alertname="TroupeFollowerBehind"}', value: 1}
          - {labels: '{alertname="TroupeLogIncomplete"}', value: 1}
          - {labels: '{alertname="TroupeStateLost"}', value: 1}
          - {labels: '{alertname="TroupeReplicaDiverged"}', value: 1}
          - {labels: '{alertname="TroupeStatesDisputed"}', value: 1}
          - {labels: '{alertname="TroupeVersionUnsupported"}', value: 1}
          - {labels: '{alertname="TroupeConnectionsNearLimit"}', value: 1}
          - {labels: '{alertname="TroupeCertificateExpiring"}', value: 1}
          - {labels: '{alertname="TroupeLogLinesDropped"}', value: 1}
          - {labels: '{alertname="TroupeVersionsDiffer"}', value: 1}

  - name: the disk of a host of job a fills up within a day, and that of job b within a month
    interval: 4m
    input_series:
      - {series: 'troupe_disk_free_bytes{job="a",instance="1"}', values: '9000000000-50000000x40'}
      - {series: 'troupe_disk_free_bytes{job="b",instance="1"}', values: '9000000000-1000000x40'}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 150m
        exp_samples:
          - {labels: '{alertname="TroupeDiskFillingUp",job="a"}', value: 1}

  - name: little memory
    interval: 10s
    input_series:
      - {series: 'troupe_data_bytes{job="a",instance="1"}', values: '95x20'}
      - {series: 'troupe_maxmemory_bytes{job="a",instance="1"}', values: '100x20'}
      - {series: 'troupe_data_bytes{job="unlimited",instance="1"}', values: '95x20'}
      - {series: 'troupe_maxmemory_bytes{job="unlimited",instance="1"}', values: '0x20'}
      - {series: 'troupe_data_bytes{job="cache",instance="1"}', values: '95x20'}
      - {series: 'troupe_maxmemory_bytes{job="cache",instance="1"}', values: '100x20'}
      - {series: 'troupe_eviction_enabled{job="cache",instance="1"}', values: '1x20'}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples:
          - {labels: '{alertname="TroupeMemoryNearLimit",job="a"}', value: 1}

  - name: too fast or too slow
    interval: 10s
    input_series:
      - {series: 'troupe_leader_changes_total{job="a",instance="1"}', values: '0+1x200'}
      - {series: 'troupe_log_sync_seconds_bucket{job="a",instance="1",le="0.1"}', values: '0+90x200'}
      - {series: 'troupe_log_sync_seconds_bucket{job="a",instance="1",le="1"}', values: '0+100x200'}
      - {series: 'troupe_log_sync_seconds_bucket{job="a",instance="1",le="+Inf"}', values: '0+100x200'}
      - {series: 'troupe_refusals_total{job="a",instance="1",answer="BUSY"}', values: '0+100x200'}
      - {series: 'troupe_clock_skew_seconds{job="a",instance="1"}', values: '-60x200'}
      - {series: 'troupe_time_offset_seconds{job="a",instance="1"}', values: '0x100 3600x100'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="TroupeLeaderUnstable"}', value: 1}
          - {labels: '{alertname="TroupeDiskSlow"}', value: 1}
          - {labels: '{alertname="TroupeBusy"}', value: 1}
          - {labels: '{alertname="TroupeClockSkew"}', value: 1}
          - {labels: '{alertname="TroupeClocksWentBack"}', value: 1}

  - name: hosts of groups, of which those of job a have only a bad moment
    interval: 10s
    input_series:
      - {series: 'troupe_host_up{job="a",instance="1",host="2"}', values: '1x86 0x3 1x10'}
      - {series: 'troupe_groups_without_leader{job="a",instance="1"}', values: '0x86 7x3 0x10'}
      - {series: 'troupe_groups_failed{job="a",instance="1"}', values: '0x86 1 0x12'}
      - {series: 'troupe_stalled_deliveries{job="a",instance="1"}', values: '0x86 1x3 0x10'}
      - {series: 'troupe_groups_degraded{job="a",instance="1"}', values: '0x86 1x3 0x10'}
      - {series: 'troupe_awaiting_release{job="a",instance="1"}', values: '0x86 4x3 0x10'}
      - {series: 'troupe_awaiting_release{job="b",instance="1"}', values: '4x100'}
      - {series: 'troupe_moves_stuck{job="a",instance="1"}', values: '0x25 9x60 0x14'}
      - {series: 'troupe_moves_stuck{job="b",instance="1"}', values: '9x100'}
      - {series: 'troupe_planner_up{job="a",instance="1"}', values: '1x86 0x3 1x10'}
      - {series: 'troupe_planner_up{job="b",instance="1"}', values: '0x100'}
      - {series: 'troupe_groups_unavailable{job="b",instance="1"}', values: '8x100'}
      - {series: 'troupe_host_up{job="b",instance="1",host="2"}', values: '0x100'}
      - {series: 'troupe_host_up{job="b",instance="2",host="2"}', values: '1x100'}
      - {series: 'troupe_groups_without_leader{job="b",instance="1"}', values: '7x100'}
      - {series: 'troupe_groups_failed{job="b",instance="1"}', values: '1x86 0x3 1x10'}
      - {series: 'troupe_stalled_deliveries{job="b",instance="1"}', values: '1x100'}
      - {series: 'troupe_groups_degraded{job="b",instance="1"}', values: '1x100'}
    promql_expr_test:
      - expr: count by (alertname, job) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="TroupeMovesStuck",job="b"}', value: 1}
          - {labels: '{alertname="TroupePlannerSilent",job="b"}', value: 1}
          - {labels: '{alertname="TroupeGroupsUnavailable",job="b"}', value: 1}
          - {labels: '{alertname="TroupeHostSilent",job="b"}', value: 1}
          - {labels: '{alertname="TroupeGroupsWithoutLeader",job="b"}', value: 1}
          - {labels: '{alertname="TroupeGroupsFailed",job="b"}', value: 1}
          - {labels: '{alertname="TroupeDeliveriesStalled",job="b"}', value: 1}
          - {labels: '{alertname="TroupeAwaitingRelease",job="b"}', value: 1}
          - {labels: '{alertname="TroupeDegraded",job="b"}', value: 1}
