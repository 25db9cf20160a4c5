# Rules for Prometheus: rule_files in prometheus.yml names this file. What a rule asks for is in docs/operations/troubleshooting.md.
groups:
  - name: mlog
    rules:
      - alert: MlogProblem
        expr: mlog_problem == 1
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} says {{ $labels.kind }}"
          description: "http://{{ $labels.instance }}/ready has it in a sentence."
      - alert: MlogLeaderlessPartitions
        expr: max(mlog_leaderless_partitions) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions have no leader: nobody reads or writes them"
          description: "mlog why partition NAME says what they wait for."
      - alert: MlogWritesRefused
        expr: sum(mlog_under_min_isr_partitions) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "acks=all is refused in {{ $value }} partitions for want of replicas in sync"
      - alert: MlogRecordsLost
        expr: increase(mlog_lost_records_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has cut {{ $value }} committed records that no leader has any more"
          description: "Its log names the file that keeps them; mlog dump prints it."
      - alert: MlogDiskFillsUp
        expr: mlog_disk_free_bytes < 0.1 * mlog_disk_size_bytes
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "less than a tenth of the disk of {{ $labels.instance }} is free"
          description: "Delete topics or records, lower their retention, or add space."
      - alert: MlogGroupBehind
        expr: max by (group, topic) (mlog_group_lag_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "group {{ $labels.group }} is {{ $value }} s behind in {{ $labels.topic }}"
          description: "mlog why group {{ $labels.group }} says why."
      - alert: MlogTransactionHoldsReaders
        expr: max by (topic, partition) (mlog_last_stable_offset_lag_seconds) > 300
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "a transaction has held back the readers of {{ $labels.topic }}-{{ $labels.partition }} for {{ $value }} s"
          description: "mlog why partition {{ $labels.topic }}-{{ $labels.partition }} says which, and what ends it."
      - alert: MlogMemoryNearLimit
        expr: mlog_memory_usage_ratio > 0.8 unless mlog_memory_usage_ratio{kind="compaction"}
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} uses more than 80 % of its memory for {{ $labels.kind }}"
          description: "Delete unused state or raise MLOG_HEAP; docs/reference/limits.md says what happens at the limit."
