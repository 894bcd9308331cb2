# Alert rules for heartbeat4j. Add this file to rule_files in prometheus.yml.
# Scrape every node, and give each cluster its own job.
# If a target has a label "group" or "node", Prometheus renames the metric's label to "exported_group"
# or "exported_node"; label_replace restores it.
groups:
  - name: heartbeat4j
    rules:
      - alert: HeartbeatUnreachable
        # A job is a cluster if it has had the metric or this alert recently, so an outage never expires.
        expr: >-
          up == 0 and on (job)
          (max_over_time(heartbeat_up[1d]) or max_over_time(ALERTS{alertname="HeartbeatUnreachable"}[1d]))
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} of cluster {{ $labels.job }} cannot be scraped"
          description: Check that the host is up, and run ha status there.

      - alert: HeartbeatClusterUnreachable
        expr: >-
          max by (job) (up) == 0 and on (job)
          (max_over_time(heartbeat_up[1d]) or max_over_time(ALERTS{alertname="HeartbeatUnreachable"}[1d]))
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "No node of cluster {{ $labels.job }} can be scraped"
          description: The services may be down. Check the hosts and the network.

      - alert: HeartbeatStalled
        expr: heartbeat_up == 0
        labels:
          severity: critical
        annotations:
          summary: "The event loop of {{ $labels.instance }} does not answer"
          description: Its peers will take over its groups. Check the load and the log of that host.

      - alert: HeartbeatFailover
        # The present owner of a group that has had several owners recently.
        expr: >-
          max by (job, group, node) (
            label_replace(label_replace(heartbeat_group_owner,
              "group", "$1", "exported_group", "(.+)"), "node", "$1", "exported_node", "(.+)")
          ) == 1
          and on (job, group)
          count by (job, group) (
            max by (job, group, node) (
              label_replace(label_replace(max_over_time(heartbeat_group_owner[10m]),
                "group", "$1", "exported_group", "(.+)"), "node", "$1", "exported_node", "(.+)")
            ) == 1
          ) > 1
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.group }} has moved to {{ $labels.node }}"
          description: Planned moves also cause this alert. ha explain gives the reason.

      - alert: HeartbeatNodeDead
        expr: >-
          max by (job, node) (
            label_replace(heartbeat_node_state{state="dead"}, "node", "$1", "exported_node", "(.+)")
          ) == 1
          unless on (job, node)
          label_replace(heartbeat_node_shut_down == 1, "node", "$1", "exported_node", "(.+)")
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.node }} of cluster {{ $labels.job }} is declared dead"
          description: Check its power, network and heartbeat service.

      - alert: HeartbeatNodeShutDown
        expr: >-
          max by (job, node) (
            label_replace(heartbeat_node_shut_down, "node", "$1", "exported_node", "(.+)")
          ) == 1
        labels:
          severity: warning
        annotations:
          summary: "Node {{ $labels.node }} of cluster {{ $labels.job }} has shut down"
          description: When the work on it is done, start heartbeat there.

      - alert: HeartbeatSplitBrain
        # Each node's own state counts, so this works when the nodes have lost contact.
        expr: >-
          sum by (job, group) (
            label_replace(heartbeat_group_state{state="running"}, "group", "$1", "exported_group", "(.+)")
          ) > 1
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Group {{ $labels.group }} runs on several nodes"
          description: Stop heartbeat on all but one of them, then check the data.

      - alert: HeartbeatGroupDown
        expr: >-
          max by (job, group) (label_replace(heartbeat_group_owner, "group", "$1", "exported_group", "(.+)")) == 0
          unless on (job, group)
          label_replace(heartbeat_group_disabled == 1 or heartbeat_group_maintenance == 1,
            "group", "$1", "exported_group", "(.+)")
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "Group {{ $labels.group }} of cluster {{ $labels.job }} runs nowhere"
          description: ha explain gives the reason.

      - alert: HeartbeatProblem
        # Everything else that ha status reports; the alert inherits the label severity.
        # It includes group_multiple_owners, because HeartbeatSplitBrain misses an owner without metrics.
        # It includes group_not_running where HeartbeatGroupDown does not apply, as during maintenance.
        expr: >-
          heartbeat_problems{code!~"node_dead|ping_node_dead|group_not_running"} > 0
          or (heartbeat_problems{code="group_not_running"} > 0 unless on (job) ALERTS{alertname="HeartbeatGroupDown"})
        for: 1m
        annotations:
          summary: "{{ $labels.instance }} reports the problem {{ $labels.code }}"
          description: ha status on that node names the object and the next step.

      - alert: HeartbeatReplicaLagging
        # A replica in the option readonly may be delayed on purpose.
        expr: >-
          max by (job, database, node) (
            label_replace(heartbeat_database_lag_seconds unless heartbeat_database_readonly == 1,
              "node", "$1", "exported_node", "(.+)")
          ) > 60
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The replica of {{ $labels.database }} on {{ $labels.node }} is over a minute behind"
          description: Run ha replica, and check the load, the disks and the network of that node.

      - alert: HeartbeatArchiveBacklog
        # An archiver that fails never shrinks its backlog, and one that is too slow lets it grow.
        expr: >-
          (heartbeat_database_archive_backlog_files > 0
            unless resets(heartbeat_database_archive_backlog_files[10m]) > 0)
          or heartbeat_database_archive_backlog_files > 100
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "WAL files of {{ $labels.database }} on {{ $labels.instance }} wait for the archive"
          description: Look for errors of archive_command in the log of PostgreSQL on that node.

      - alert: HeartbeatRestartPending
        expr: heartbeat_database_restart_pending == 1
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: "The server of {{ $labels.database }} on {{ $labels.instance }} needs a restart"
          description: ha replica names the changed settings and the next step.

      - alert: HeartbeatRealServerDown
        expr: min by (job, virtual, server) (heartbeat_director_server_up) == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Real server {{ $labels.server }} of {{ $labels.virtual }} fails its health check"
          description: ha director shows the last result.

      - alert: HeartbeatLoopDelayed
        expr: >-
          increase(heartbeat_loop_delay_seconds_count[10m])
          - ignoring (le) increase(heartbeat_loop_delay_seconds_bucket{le="0.25"}[10m]) > 2
        labels:
          severity: warning
        annotations:
          summary: "Timers of {{ $labels.instance }} repeatedly ran more than 250 ms late"
          description: A delay near deadtime causes a false failover. Check for CPU steal and swapping.

      - alert: HeartbeatPacketsRefused
        expr: rate(heartbeat_packets_refused_total[5m]) > 0
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} discards packets: {{ $labels.reason }}"
          description: Compare authkeys on all nodes, and look for another cluster on the same port.
