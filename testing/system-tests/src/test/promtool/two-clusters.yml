# Every alert fires for one cluster, and is silent for another that is just within the limits.
# AlertRulesTest replaces the words in capitals with the labels of clusters and brokers.
rule_files: [prometheus-alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'mlog_findings{FAULTY,FIRST,cause="DISK_FULL",level="problem"}', values: 1+0x10}
      - {series: 'mlog_findings{FAULTY,SECOND,cause="DISK_FULL",level="problem"}', values: 1+0x10}
      - {series: 'mlog_findings{HEALTHY,FIRST,cause="DISK_FULL",level="problem"}', values: 0+0x10}
      - {series: 'mlog_findings{HEALTHY,FIRST,cause="OTHER",level="note"}', values: 1+0x10}
      - {series: 'mlog_share_pending_dead_letters{FAULTY,FIRST,group="g"}', values: 1+0x10}
      - {series: 'mlog_share_pending_dead_letters{HEALTHY,FIRST,group="g"}', values: 0+0x10}
      - {series: 'mlog_problem{FAULTY,FIRST,kind="disk_full"}', values: 1+0x10}
      - {series: 'mlog_problem{HEALTHY,FIRST,kind="disk_full"}', values: 0+0x10}
      - {series: 'mlog_leaderless_partitions{FAULTY,FIRST}', values: 1+0x10}
      - {series: 'mlog_leaderless_partitions{FAULTY,SECOND}', values: 1+0x10}
      - {series: 'mlog_leaderless_partitions{HEALTHY,FIRST}', values: 0+0x10}
      - {series: 'mlog_under_min_isr_partitions{FAULTY,FIRST}', values: 1+0x10}
      - {series: 'mlog_under_min_isr_partitions{FAULTY,SECOND}', values: 1+0x10}
      - {series: 'mlog_under_min_isr_partitions{HEALTHY,FIRST}', values: 0+0x10}
      - {series: 'mlog_lost_records_total{FAULTY,FIRST}', values: 0 5+0x9}
      - {series: 'mlog_lost_records_total{HEALTHY,FIRST}', values: 0+0x10}
      - {series: 'mlog_disk_free_bytes{FAULTY,FIRST}', values: 9+0x10}
      - {series: 'mlog_disk_free_bytes{HEALTHY,FIRST}', values: 10+0x10}
      - {series: 'mlog_disk_size_bytes{FAULTY,FIRST}', values: 100+0x10}
      - {series: 'mlog_disk_size_bytes{HEALTHY,FIRST}', values: 100+0x10}
      - {series: 'mlog_balance_blocked{FAULTY,FIRST,cause="no_room"}', values: 1+0x10}
      - {series: 'mlog_balance_blocked{FAULTY,SECOND,cause="no_room"}', values: 1+0x10}
      - {series: 'mlog_balance_blocked{HEALTHY,FIRST,cause="no_room"}', values: 0+0x10}
      - {series: 'mlog_balance_blocked{HEALTHY,FIRST,cause="other"}', values: 1+0x10}
      - {series: 'mlog_group_lag_seconds{FAULTY,FIRST,group="g",topic="t",partition="0"}', values: 301+0x10}
      - {series: 'mlog_group_lag_seconds{FAULTY,SECOND,group="g",topic="t",partition="0"}', values: 301+0x10}
      - {series: 'mlog_group_lag_seconds{HEALTHY,FIRST,group="g",topic="t",partition="0"}', values: 300+0x10}
      - {series: 'mlog_last_stable_offset_lag_seconds{FAULTY,FIRST,topic="t",partition="0"}', values: 301+0x10}
      - {series: 'mlog_last_stable_offset_lag_seconds{FAULTY,SECOND,topic="t",partition="0"}', values: 301+0x10}
      - {series: 'mlog_last_stable_offset_lag_seconds{HEALTHY,FIRST,topic="t",partition="0"}', values: 300+0x10}
      - {series: 'mlog_memory_usage_ratio{FAULTY,FIRST,kind="groups"}', values: 0.81+0x10}
      - {series: 'mlog_memory_usage_ratio{HEALTHY,FIRST,kind="groups"}', values: 0.8+0x10}
      - {series: 'mlog_memory_usage_ratio{HEALTHY,FIRST,kind="history"}', values: 1+0x10}
      - {series: 'mlog_remote_upload_lag_seconds{FAULTY,FIRST,topic="t",partition="0"}', values: 900+0x10}
      - {series: 'mlog_remote_upload_lag_seconds{HEALTHY,FIRST,topic="t",partition="0"}', values: 900+0x10}
      - {series: 'mlog_remote_upload_overdue{FAULTY,FIRST,topic="t",partition="0"}', values: 1+0x10}
      - {series: 'mlog_remote_upload_overdue{HEALTHY,FIRST,topic="t",partition="0"}', values: 0+0x10}
      - {series: 'mlog_remote_failed_downloads_total{FAULTY,FIRST}', values: _ _ 7+1x8}
      - {series: 'mlog_remote_failed_downloads_total{HEALTHY,FIRST}', values: 0 0 0 0 7+0x6}
      - {series: 'mlog_remote_backup_age_seconds{FAULTY,FIRST}', values: 421+0x10}
      - {series: 'mlog_remote_backup_age_seconds{HEALTHY,FIRST}', values: 420+0x10}
      - {series: 'mlog_remote_upload_interval_seconds{FAULTY,FIRST}', values: 60+0x10}
      - {series: 'mlog_remote_upload_interval_seconds{HEALTHY,FIRST}', values: 60+0x10}
      - {series: 'mlog_remote_backup_lag_seconds{FAULTY,FIRST}', values: 301+0x10}
      - {series: 'mlog_remote_backup_lag_seconds{HEALTHY,FIRST}', values: 300+0x10}
      - {series: 'mlog_link_partitions{FAULTY,FIRST,link="l",state="stopped"}', values: 1+0x10}
      - {series: 'mlog_link_partitions{FAULTY,SECOND,link="l",state="stopped"}', values: 1+0x10}
      - {series: 'mlog_link_partitions{HEALTHY,FIRST,link="l",state="stopped"}', values: 0+0x10}
      - {series: 'mlog_link_partitions{HEALTHY,FIRST,link="l",state="copying"}', values: 1+0x10}
      - {series: 'mlog_link_lag_seconds{FAULTY,FIRST,link="l"}', values: 301+0x10}
      - {series: 'mlog_link_lag_seconds{FAULTY,SECOND,link="l"}', values: 301+0x10}
      - {series: 'mlog_link_lag_seconds{HEALTHY,FIRST,link="l"}', values: 300+0x10}
    promql_expr_test:
      - expr: ALERTS{alertstate="firing"}
        eval_time: 0m
        exp_samples: []
      - expr: count without (alertstate) (ALERTS{alertstate="firing"})
        eval_time: 10m
        exp_samples:
          - {value: 1, labels: '{alertname="MlogFinding",severity="warning",FAULTY,cause="DISK_FULL"}'}
          - {value: 1, labels: '{alertname="MlogDeadLettersPending",severity="warning",FAULTY,group="g"}'}
          - {value: 1, labels: '{alertname="MlogProblem",severity="warning",FAULTY,FIRST,kind="disk_full"}'}
          - {value: 1, labels: '{alertname="MlogLeaderlessPartitions",severity="critical",FAULTY}'}
          - {value: 1, labels: '{alertname="MlogWritesRefused",severity="critical",FAULTY}'}
          - {value: 1, labels: '{alertname="MlogRecordsLost",severity="critical",FAULTY,FIRST}'}
          - {value: 1, labels: '{alertname="MlogDiskFillsUp",severity="warning",FAULTY,FIRST}'}
          - {value: 1, labels: '{alertname="MlogBalancerBlocked",severity="warning",FAULTY,cause="no_room"}'}
          - {value: 1, labels: '{alertname="MlogGroupBehind",severity="warning",FAULTY,group="g",topic="t"}'}
          - {value: 1, labels: '{alertname="MlogTransactionHoldsReaders",severity="warning",FAULTY,topic="t",partition="0"}'}
          - {value: 1, labels: '{alertname="MlogMemoryNearLimit",severity="warning",FAULTY,FIRST,kind="groups"}'}
          - {value: 1, labels: '{alertname="MlogUploadsBehind",severity="warning",FAULTY,FIRST}'}
          - {value: 1, labels: '{alertname="MlogRemoteReadsFail",severity="critical",FAULTY,FIRST}'}
          - {value: 1, labels: '{alertname="MlogBackupOld",severity="warning",FAULTY,FIRST}'}
          - {value: 1, labels: '{alertname="MlogBackupOverdue",severity="warning",FAULTY,FIRST}'}
          - {value: 1, labels: '{alertname="MlogLinkStopped",severity="critical",FAULTY,link="l"}'}
          - {value: 1, labels: '{alertname="MlogLinkBehind",severity="warning",FAULTY,link="l"}'}
