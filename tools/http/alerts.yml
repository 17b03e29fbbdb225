# Alerts for Prometheus on the metrics of Troupe's nodes and hosts. Those of one cluster are one job.
#
# Each alert says what causes it and what to do. tools/docs/reference/troubleshooting.md explains log messages.
groups:
  - name: troupe
    rules:
      - alert: TroupeNodeDown
        expr: up == 0 and on (job, instance) last_over_time(troupe_info[1d])
        for: 1m
        annotations:
          cause: The node {{ $labels.instance }} has exited, or Prometheus cannot reach it.
          action: Read the last lines of its log, and start it again.

      - alert: TroupeNoLeader
        expr: max by (job) (troupe_leader_id) == 0
        for: 10s
        annotations:
          cause: >-
            The voters of {{ $labels.job }} that run and reach each other are no quorum. Clients get
            NOLEADER.
          action: Start the nodes that are down, and check the network between them.

      - alert: TroupeNotReady
        expr: troupe_ready == 0
        for: 5m
        annotations:
          cause: The node {{ $labels.instance }} runs, and cannot serve clients.
          action: Its page /readyz says why.

      - alert: TroupeLeaderUnstable
        expr: increase(troupe_leader_changes_total[15m]) > 5
        annotations:
          cause: >-
            The leaders of {{ $labels.job }} do not last. Disks or networks stall, or machines are so
            busy that heartbeats come late.
          action: >-
            Look at troupe_log_sync_seconds and at the load of the machines. Where they cannot be
            faster, raise --election_timeout_min and --election_timeout_max on all nodes.

      - alert: TroupeDiskFull
        expr: troupe_disk_full == 1
        annotations:
          cause: The disk of {{ $labels.instance }} is full. The node takes no writes.
          action: Free disk space. The node goes on by itself.

      - alert: TroupeMemoryNearLimit
        expr: troupe_data_bytes > 0.9 * (troupe_maxmemory_bytes > 0) unless troupe_eviction_enabled == 1
        annotations:
          cause: >-
            The data at {{ $labels.instance }} has over 90 % of --maxmemory or --troupe.entity-memory. At
            the limit, writes that add data are refused.
          action: Delete keys or erase entities, or raise that option at every member.

      - alert: TroupeDiskSpaceLow
        expr: troupe_disk_free_bytes < sum without (part) (troupe_disk_used_bytes)
        for: 15m
        annotations:
          cause: >-
            The disk of {{ $labels.instance }} has less free space than the node uses. While the node
            makes a snapshot or gets one, its files may take twice as much.
          action: >-
            Free disk space, or give the node a larger disk. troupe_disk_used_bytes says what takes the
            space.

      - alert: TroupeDiskFillingUp
        expr: predict_linear(troupe_disk_free_bytes[6h], 86400) < 0
        for: 1h
        annotations:
          cause: At the rate of the last six hours, the disk of {{ $labels.instance }} is full within a day.
          action: Free disk space, or give the node or host a larger disk.

      - alert: TroupeDiskSlow
        expr: histogram_quantile(0.99, rate(troupe_log_sync_seconds_bucket[5m])) > 0.1
        for: 10m
        annotations:
          cause: >-
            One of a hundred syncs of the log on {{ $labels.instance }} takes longer than 100 ms. Other
            programs use the disk, or it is failing.
          action: Check the disk, and give the node one of its own.

      - alert: TroupeFollowerSilent
        expr: troupe_follower_silent_seconds > 10
        for: 1m
        annotations:
          cause: >-
            The leader {{ $labels.instance }} gets no answer from node {{ $labels.follower }}. If more
            nodes are lost, the cluster may stand still.
          action: Start that node, or check the network between the two.

      - alert: TroupeFollowerBehind
        expr: troupe_follower_lag_entries > 5000
        for: 10m
        annotations:
          cause: >-
            Node {{ $labels.follower }} does not keep up with the leader {{ $labels.instance }}. Its
            disk, its machine or its network is too slow.
          action: Compare its metrics with those of the other followers.

      - alert: TroupeLogIncomplete
        expr: troupe_log_incomplete == 1
        for: 1m
        annotations:
          cause: >-
            The log of {{ $labels.instance }} was corrupt, and the node fetches what is missing from the
            others.
          action: >-
            Keep the other nodes running. If it does not end, the node's log says which entries nobody
            has. Check the disk.

      - alert: TroupeStateLost
        expr: troupe_state_lost == 1
        for: 1m
        annotations:
          cause: >-
            The snapshot of {{ $labels.instance }} was corrupt, and its log does not reach far enough
            back. The node waits for a snapshot of another one.
          action: Keep the other nodes running, and start those that are down. Check the disk.

      - alert: TroupeReplicaDiverged
        expr: troupe_machine_halted{reason="diverged"} == 1
        annotations:
          cause: >-
            The state of {{ $labels.instance }} differs from that of most voters. The node answers nothing
            from it any more.
          action: Keep a copy of its data directory to find the cause, and run `ctl rebuild` with its id.

      - alert: TroupeStatesDisputed
        expr: max by (job) (troupe_digests_disputed) == 1
        for: 1m
        annotations:
          cause: The members of {{ $labels.job }} have different states, and none has a majority.
          action: Start all members and run `ctl check`. If they still differ, follow tools/docs/reference/divergence.md.

      - alert: TroupeVersionUnsupported
        expr: troupe_machine_halted{reason="version"} == 1
        annotations:
          cause: The program of {{ $labels.instance }} lacks the machine version of the log, and applies nothing.
          action: Run a program that supports the version; `ctl versions` shows it.

      - alert: TroupeConnectionsNearLimit
        expr: troupe_client_connections > 0.9 * troupe_client_connections_max
        for: 5m
        annotations:
          cause: Redis clients have almost all connections that {{ $labels.instance }} takes.
          action: Close connections that are not used, or raise `ulimit -n` for the node.

      - alert: TroupeBusy
        expr: rate(troupe_refusals_total{answer="BUSY"}[5m]) > 1
        for: 5m
        annotations:
          cause: >-
            Clients send more to {{ $labels.instance }} than the cluster can take, or the node does not
            have its state yet.
          action: >-
            Look at troupe_write_seconds: the stage that takes long is the one to help. Have clients
            wait before they try again.

      - alert: TroupeCertificateExpiring
        expr: troupe_certificate_expiry_timestamp_seconds - time() < 14 * 86400
        annotations:
          cause: >-
            A certificate in --{{ $labels.flag }} of {{ $labels.instance }} expires within 14 days, or
            has expired. Open connections outlive it; new ones fail.
          action: Replace the file. The node reloads it without a restart.

      - alert: TroupeClockSkew
        expr: abs(troupe_clock_skew_seconds) >= 5
        for: 5m
        annotations:
          cause: The clock of {{ $labels.instance }} is {{ $value }} s ahead of the cluster time.
          action: Set the clock right. If it is right and ahead, restart the nodes one by one.

      - alert: TroupeClocksWentBack
        expr: max by (job) (troupe_time_offset_seconds) - max by (job) (min_over_time(troupe_time_offset_seconds[1h])) >= 5
        annotations:
          cause: The clocks of {{ $labels.job }} have fallen {{ $value }} s behind the time in its log.
          action: Check that the clocks are right now. Absolute expiry times and TIME follow them.

      - alert: TroupeLogLinesDropped
        expr: increase(troupe_stderr_dropped_lines_total[10m]) > 0
        annotations:
          cause: The reader of the stderr of {{ $labels.instance }} is too slow or gone.
          action: Check journald, the container's log driver or the log file's disk. Lower --log_level.

      - alert: TroupeHostSilent
        expr: min by (job, host) (troupe_host_up) == 0
        for: 1m
        annotations:
          cause: In {{ $labels.job }}, host {{ $labels.host }} does not answer the pulses of another host.
          action: Start it, or check the network. If it is gone for good, run `ctl replace-host`.

      - alert: TroupeGroupsWithoutLeader
        expr: troupe_groups_without_leader > 0
        for: 1m
        annotations:
          cause: '{{ $value }} groups on {{ $labels.instance }} have no leader, so their requests wait.'
          action: Its status page and `ctl health` name them. Start the hosts that are down.

      - alert: TroupeGroupsFailed
        expr: max_over_time(troupe_groups_failed[1m]) > 0
        for: 2m
        annotations:
          cause: Replicas on {{ $labels.instance }} have failed, or fail again after each restart.
          action: Its status page and `ctl groups` say why.

      - alert: TroupeGroupsUnavailable
        expr: troupe_groups_unavailable > troupe_groups_without_leader
        for: 2m
        annotations:
          cause: Groups on {{ $labels.instance }} have a leader and take no writes, as when a handler hangs.
          action: Its status page and `ctl health` name them, and say why.

      - alert: TroupeMovesStuck
        expr: max by (job) (max_over_time(troupe_moves_stuck[1m])) > 0
        for: 12m
        annotations:
          cause: The hosts of {{ $labels.job }} cannot make moves that they need, so groups may lack replicas.
          action: '`ctl hosts` says what is stuck.'

      - alert: TroupePlannerSilent
        expr: troupe_planner_up == 0
        for: 5m
        annotations:
          cause: No planner reports to {{ $labels.instance }}, so lost replicas may not be replaced.
          action: '`ctl health` shows whether the group troupe.hosts has a leader.'

      - alert: TroupeDeliveriesStalled
        expr: sum by (job) (troupe_stalled_deliveries) > 0
        for: 2m
        annotations:
          cause: >-
            Calls or outputs of replicated actors in {{ $labels.job }} are not delivered. When 64 MiB of
            them wait, the actor takes no more writes.
          action: >-
            `ctl health` names the target. Start it, or end its calls with `ctl fail-calls`. For outputs,
            look at their receiver.

      - alert: TroupeAwaitingRelease
        expr: max by (job) (troupe_awaiting_release) > 0
        for: 2m
        annotations:
          cause: >-
            {{ $labels.job }} was restored, recovered or imported, so it runs no timer or task, and
            delivers no output or call to another actor.
          action: >-
            `ctl held` lists what waits. Cancel what has been done already with `ctl cancel-held`, and
            run `ctl release`. Leave a copy for staging held while it can reach production's services.

      - alert: TroupeDegraded
        expr: troupe_degraded > 0 or troupe_groups_degraded > 0
        for: 10m
        annotations:
          cause: The program on {{ $labels.instance }} reports a problem, such as a member that is refused or missing.
          action: '`ctl health` says what it is.'

      - alert: TroupeVersionsDiffer
        expr: count by (job) (count by (job, version, commit) (troupe_info)) > 1
        for: 2h
        annotations:
          cause: The nodes of {{ $labels.job }} run different versions.
          action: Finish the upgrade. Some commands are refused until all nodes have one version.
