# promtool test rules alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - name: a healthy cluster whose check keeps running raises nothing
    interval: 1m
    input_series:
      - { series: 'moult_check_exit_code{environment="prod",cluster="pg"}', values: 0x120 }
      - { series: 'moult_check_timestamp_seconds{environment="prod",cluster="pg"}', values: 0+60x120 }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 2h, exp_samples: [] }
  - name: a finding alerts only if it lasts
    interval: 1m
    input_series:
      - series: 'moult_finding{environment="prod",cluster="pg",kind="member-unhealthy",severity="critical",subject="pg-1"}'
        values: 1x4 stale
      - series: 'moult_finding{environment="prod",cluster="pg",kind="member-unhealthy",severity="critical",subject="pg-2"}'
        values: 1x60
      - series: 'moult_finding{environment="prod",cluster="pg",kind="slot-filling",severity="warning",subject="feed"}'
        values: 1x60
    alert_rule_test:
      - { alertname: MoultCritical, eval_time: 4m }
      - alertname: MoultCritical
        eval_time: 7m
        exp_alerts:
          - exp_labels:
              {
                environment: prod,
                cluster: pg,
                kind: member-unhealthy,
                severity: critical,
                subject: pg-2,
                urgency: page,
              }
            exp_annotations: { summary: 'prod/pg: member-unhealthy pg-2' }
      - { alertname: MoultWarning, eval_time: 20m }
      - alertname: MoultWarning
        eval_time: 31m
        exp_alerts:
          - exp_labels:
              {
                environment: prod,
                cluster: pg,
                kind: slot-filling,
                severity: warning,
                subject: feed,
                urgency: ticket,
              }
            exp_annotations: { summary: 'prod/pg: slot-filling feed' }
  - name: a check that fails, and then stops running
    interval: 1m
    input_series:
      - { series: 'moult_check_exit_code{environment="prod",cluster="pg"}', values: 1x60 }
      - { series: 'moult_check_timestamp_seconds{environment="prod",cluster="pg"}', values: 0x60 }
    alert_rule_test:
      - alertname: MoultCannotTell
        eval_time: 12m
        exp_alerts:
          - exp_labels: { environment: prod, cluster: pg, urgency: page }
            exp_annotations: { summary: prod/pg cannot be checked }
      - { alertname: MoultCheckStale, eval_time: 39m }
      - alertname: MoultCheckStale
        eval_time: 41m
        exp_alerts:
          - exp_labels: { environment: prod, cluster: pg, urgency: page }
            exp_annotations: { summary: The check of prod/pg no longer runs }
  - name: one of two files disappears
    interval: 1m
    input_series:
      - { series: 'moult_check_timestamp_seconds{environment="prod",cluster="pg"}', values: 0+60x5 stale }
      - { series: 'moult_check_timestamp_seconds{environment="prod",cluster="kv"}', values: 0+60x60 }
    alert_rule_test:
      - alertname: MoultCheckMissing
        eval_time: 30m
        exp_alerts:
          - exp_labels: { environment: prod, cluster: pg, urgency: page }
            exp_annotations: { summary: No check is reported for pg }
  - name: no file has ever been written
    interval: 1m
    alert_rule_test:
      - alertname: MoultCheckMissing
        eval_time: 16m
        exp_alerts:
          - exp_labels: { urgency: page }
            exp_annotations: { summary: No check is reported for any cluster }
  - name: a member alerts if it stays down, and not if it is replaced
    interval: 1m
    input_series:
      - { series: 'up{job="moult-etcd",environment="prod",cluster="kv",node="kv-1"}', values: 0x2 1x10 }
      - { series: 'up{job="moult-etcd",environment="prod",cluster="kv",node="kv-2"}', values: 0x12 }
      - { series: 'up{job="other"}', values: 0x12 }
    alert_rule_test:
      - { alertname: MoultMemberDown, eval_time: 2m }
      - alertname: MoultMemberDown
        eval_time: 6m
        exp_alerts:
          - exp_labels: { job: moult-etcd, environment: prod, cluster: kv, node: kv-2, urgency: page }
            exp_annotations: { summary: 'prod/kv: kv-2 serves no metrics' }
