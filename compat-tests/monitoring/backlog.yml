# For `promtool test rules`, with the real durations of the alert. Each group has never committed in its partition 1.
rule_files: [../../docs/monitoring/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - series: ottla_group_uncommitted_records{job="kafka",group="steady",topic="orders",partition="1"}
        values: 1500x6
      - series: ottla_group_committed_offset{job="kafka",group="steady",topic="orders",partition="0"}
        values: 0+150x6
      - series: ottla_group_uncommitted_records{job="kafka",group="batches",topic="orders",partition="1"}
        values: 1500x6
      - series: ottla_group_committed_offset{job="kafka",group="batches",topic="orders",partition="0"}
        values: _ _ 1500x4
      - series: ottla_group_uncommitted_records{job="kafka",group="hung",topic="orders",partition="1"}
        values: 1500x6
      - series: ottla_group_committed_offset{job="kafka",group="hung",topic="orders",partition="0"}
        values: 5x6
    promql_expr_test:
      - expr: count by (group) (ALERTS{alertname="OttlaGroupWithoutCommit",alertstate="firing"})
        eval_time: 4m
        exp_samples:
          - { labels: '{group="hung"}', value: 1 }
