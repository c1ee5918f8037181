# For `promtool test rules`, with the real durations of the alert. Each group has never committed in its partition 1.
rule_files: [../../../docs/monitoring/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - series: ottla_group_uncommitted_records{job="kafka",group="steady",topic="orders",partition="1"}
        values: 1500x9
      - series: ottla_group_committed_offset{job="kafka",group="steady",topic="orders",partition="0"}
        values: 0+150x9
      - series: ottla_group_uncommitted_records{job="kafka",group="batches",topic="orders",partition="1"}
        values: 1500x9
      - series: ottla_group_committed_offset{job="kafka",group="batches",topic="orders",partition="0"}
        values: _ _ _ _ 1500x5
      - series: ottla_group_uncommitted_records{job="kafka",group="hung",topic="orders",partition="1"}
        values: 1500x9
      - series: ottla_group_committed_offset{job="kafka",group="hung",topic="orders",partition="0"}
        values: 5x9
      - series: ottla_group_uncommitted_records{job="kafka",group="left",topic="orders",partition="1"}
        values: 1500x4 stale
      - series: ottla_group_state{job="kafka",group="left",type="classic",state="Empty"}
        values: _x5 1x4
    promql_expr_test:
      - expr: count by (group) (ALERTS{alertname="OttlaGroupWithoutCommit",alertstate="firing"})
        eval_time: 4m
        exp_samples: []
      - expr: count by (group) (ALERTS{alertname="OttlaGroupWithoutCommit",alertstate="firing"})
        eval_time: 5m
        exp_samples:
          - { labels: '{group="left"}', value: 1 }
      - expr: count by (group) (ALERTS{alertname="OttlaGroupWithoutCommit",alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - { labels: '{group="hung"}', value: 1 }
