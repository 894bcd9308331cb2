# Input for "promtool test rules".
rule_files: [../../src/main/monitoring/prometheus-alerts.yml]
evaluation_interval: 4m
tests:
  - name: an outage of two days still alerts, but only for a cluster
    interval: 4m
    input_series:
      - series: 'up{job="c"}'
        values: 1 0x800
      - series: 'heartbeat_up{job="c"}'
        values: 1 stale
      - series: 'up{job="other"}'
        values: 1 0x800
    promql_expr_test:
      - eval_time: 50h
        expr: count by (alertname, job, group, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="HeartbeatUnreachable",job="c"}', value: 1}
          - {labels: '{alertname="HeartbeatClusterUnreachable",job="c"}', value: 1}

  - name: a second owner without metrics alerts
    interval: 4m
    input_series:
      - series: 'heartbeat_problems{job="c",code="group_multiple_owners"}'
        values: 1x3
    promql_expr_test:
      - eval_time: 8m
        expr: count by (alertname, job, group, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="HeartbeatProblem",job="c"}', value: 1}

  - name: target labels do not hide the names of groups and nodes
    interval: 4m
    input_series:
      - series: 'heartbeat_group_state{job="c",group="prod",node="a",exported_group="web",state="running"}'
        values: 1x3
      - series: 'heartbeat_group_state{job="c",group="prod",node="a",exported_group="db",state="running"}'
        values: 1x3
      - series: 'heartbeat_group_state{job="c",group="prod",node="b",exported_group="db",state="running"}'
        values: 1x3
      - series: 'heartbeat_group_owner{job="c",group="prod",node="a",exported_group="web",exported_node="alice"}'
        values: 0 0 1
      - series: 'heartbeat_group_owner{job="c",group="prod",node="a",exported_group="web",exported_node="bob"}'
        values: 1 1 0
      - series: 'heartbeat_group_owner{job="c",group="prod",node="a",exported_group="mail",exported_node="bob"}'
        values: 0x3
      - series: 'heartbeat_group_owner{job="c",group="prod",node="a",exported_group="old",exported_node="bob"}'
        values: 0x3
      - series: 'heartbeat_group_disabled{job="c",group="prod",node="a",exported_group="old"}'
        values: 1x3
      - series: 'heartbeat_node_state{job="c",group="prod",node="a",exported_node="bob",state="dead"}'
        values: 1x3
    promql_expr_test:
      - eval_time: 8m
        expr: count by (alertname, job, group, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="HeartbeatSplitBrain",job="c",group="db"}', value: 1}
          - {labels: '{alertname="HeartbeatFailover",job="c",group="web",node="alice"}', value: 1}
          - {labels: '{alertname="HeartbeatGroupDown",job="c",group="mail"}', value: 1}
          - {labels: '{alertname="HeartbeatNodeDead",job="c",node="bob"}', value: 1}

  - name: a group that runs nowhere causes one alert, whether or not it has an owner
    interval: 4m
    input_series:
      - series: 'heartbeat_problems{job="owned",code="group_not_running",severity="critical"}'
        values: 1x3
      - series: 'heartbeat_group_owner{job="owned",group="web",node="alice"}'
        values: 1x3
      - series: 'heartbeat_problems{job="free",code="group_not_running",severity="critical"}'
        values: 1x3
      - series: 'heartbeat_group_owner{job="free",group="web",node="alice"}'
        values: 0x3
    promql_expr_test:
      - eval_time: 8m
        expr: count by (alertname, job) (ALERTS{alertstate="firing",severity="critical"})
        exp_samples:
          - {labels: '{alertname="HeartbeatProblem",job="owned"}', value: 1}
          - {labels: '{alertname="HeartbeatGroupDown",job="free"}', value: 1}

  - name: a node that has shut down is not reported as dead
    input_series:
      - series: 'heartbeat_node_state{job="c",node="bob",state="dead"}'
        values: 1x9
      - series: 'heartbeat_node_shut_down{job="c",node="bob"}'
        values: 1x9
    interval: 4m
    promql_expr_test:
      - eval_time: 8m
        expr: count by (alertname, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="HeartbeatNodeShutDown",node="bob"}', value: 1}

  - name: a lasting lag alerts once, unless the replica is read-only
    interval: 4m
    input_series:
      - series: 'heartbeat_database_lag_seconds{job="c",instance="a",database="db",node="bob"}'
        values: 90x3
      - series: 'heartbeat_database_lag_seconds{job="c",instance="b",database="db",node="bob"}'
        values: 91x3
      - series: 'heartbeat_database_readonly{job="c",instance="a",database="db",node="bob"}'
        values: 0x3
      - series: 'heartbeat_database_lag_seconds{job="c",instance="a",database="db",node="delayed"}'
        values: 3600x3
      - series: 'heartbeat_database_readonly{job="c",instance="a",database="db",node="delayed"}'
        values: 1x3
      - series: 'heartbeat_database_lag_seconds{job="c",instance="a",database="db",node="burst"}'
        values: 90 0 90 90
      - series: 'heartbeat_database_lag_seconds{job="d",database="db",node="a",exported_node="carol"}'
        values: 90x3
      - series: 'heartbeat_database_lag_seconds{job="d",database="db",node="a",exported_node="delayed"}'
        values: 3600x3
      - series: 'heartbeat_database_readonly{job="d",database="db",node="a",exported_node="delayed"}'
        values: 1x3
    promql_expr_test:
      - eval_time: 12m
        expr: count by (alertname, job, node) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="HeartbeatReplicaLagging",job="c",node="bob"}', value: 1}
          - {labels: '{alertname="HeartbeatReplicaLagging",job="d",node="carol"}', value: 1}

  - name: an archiver alerts if it fails or is too slow, but not if it is busy
    interval: 4m
    input_series:
      - series: 'heartbeat_database_archive_backlog_files{instance="failing"}'
        values: 1x6
      - series: 'heartbeat_database_archive_backlog_files{instance="slow"}'
        values: 150 140 170 160 190 180 210
      - series: 'heartbeat_database_archive_backlog_files{instance="busy"}'
        values: 3 1 4 2 5 1 2
      - series: 'heartbeat_database_archive_backlog_files{instance="idle"}'
        values: 0x6
    promql_expr_test:
      - eval_time: 24m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="HeartbeatArchiveBacklog",instance="failing"}', value: 1}
          - {labels: '{alertname="HeartbeatArchiveBacklog",instance="slow"}', value: 1}

  - name: a pending restart alerts after an hour
    interval: 4m
    input_series:
      - series: 'heartbeat_database_restart_pending{instance="forgotten"}'
        values: 1x16
      - series: 'heartbeat_database_restart_pending{instance="recent"}'
        values: 0x8 1x7
    promql_expr_test:
      - eval_time: 64m
        expr: count by (alertname, instance) (ALERTS{alertstate="firing"})
        exp_samples:
          - {labels: '{alertname="HeartbeatRestartPending",instance="forgotten"}', value: 1}
