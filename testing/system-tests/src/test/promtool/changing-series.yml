rule_files: [prometheus-alerts.yml]
tests:
  - name: a loss is reported for an hour
    interval: 1m
    input_series:
      # These brokers lose records in minute 150.
      - {series: 'mlog_lost_records_total{instance="running"}', values: 0+0x149 5+0x90}
      - {series: 'mlog_lost_records_total{instance="new-address"}', values: _x150 5+0x90}
      - {series: 'mlog_lost_records_total{instance="gone-again"}', values: _x150 5 stale}
      - {series: 'mlog_lost_records_total{instance="after-long-outage"}', values: 0+0x9 stale _x139 5+0x90}
      - {series: 'mlog_lost_records_total{instance="restart-fewer"}', values: 9+0x149 5+0x90}
      - {series: 'mlog_lost_records_total{instance="restart-equal"}', values: 5+0x240}
      - {series: 'process_start_time_seconds{instance="restart-equal"}', values: 0+0x149 9000+0x90}
      # These brokers do not.
      - {series: 'mlog_lost_records_total{instance="old-loss"}', values: 5+0x240}
      - {series: 'mlog_lost_records_total{instance="old-loss-and-gap"}', values: 5+0x79 stale _x69 5+0x90}
      - {series: 'mlog_lost_records_total{instance="clean-restart"}', values: 5+0x149 0+0x90}
      - {series: 'mlog_lost_records_total{instance="clean-new-address"}', values: _x150 0+0x90}
      - {series: 'process_start_time_seconds{instance="clean-restart"}', values: 0+0x149 9000+0x90}
    promql_expr_test:
      - expr: count by (instance) (ALERTS{alertname="MlogRecordsLost",alertstate="firing"})
        eval_time: 149m
        exp_samples: []
      - expr: count by (instance) (ALERTS{alertname="MlogRecordsLost",alertstate="firing"})
        eval_time: 150m
        exp_samples: &losses
          - {value: 1, labels: '{instance="running"}'}
          - {value: 1, labels: '{instance="new-address"}'}
          - {value: 1, labels: '{instance="gone-again"}'}
          - {value: 1, labels: '{instance="after-long-outage"}'}
          - {value: 1, labels: '{instance="restart-fewer"}'}
          - {value: 1, labels: '{instance="restart-equal"}'}
      - expr: count by (instance) (ALERTS{alertname="MlogRecordsLost",alertstate="firing"})
        eval_time: 205m
        exp_samples: *losses
      - expr: count by (instance) (ALERTS{alertname="MlogRecordsLost",alertstate="firing"})
        eval_time: 215m
        exp_samples: []

  - name: the first scrape reports the exact number
    interval: 1m
    input_series:
      - {series: 'mlog_lost_records_total{instance="a"}', values: _ 5}
    alert_rule_test:
      - alertname: MlogRecordsLost
        eval_time: 1m
        exp_alerts:
          - exp_labels: {severity: critical, instance: a}
            exp_annotations:
              summary: a truncated committed records that the leader does not have
              description: "Records lost since the broker's start: 5. The broker's log names the file in which they are set aside."
              runbook: docs/operations/runbook.md#mlogrecordslost

  - name: a group changes its coordinator, and the targets have a label "group"
    interval: 1m
    input_series:
      - {series: 'mlog_group_lag_seconds{instance="a",group="production",exported_group="billing",topic="t",partition="0"}', values: 400+0x2 stale}
      - {series: 'mlog_group_lag_seconds{instance="b",group="production",exported_group="billing",topic="t",partition="0"}', values: _x3 400+0x3}
    alert_rule_test:
      - alertname: MlogGroupBehind
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, group: production, exported_group: billing, topic: t}
            exp_annotations:
              summary: Group billing lags by 400 s in topic t
              description: Run 'mlog why group billing' to find the cause.
              runbook: docs/operations/runbook.md#mloggroupbehind
