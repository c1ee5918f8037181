# Alert rules of Prometheus for Ottla: see docs/operating/alerts.md.
# They take the targets of one job in one namespace for one cluster.
groups:
  - name: ottla-availability
    rules:
      - alert: OttlaTargetDown
        expr: up == 0 and on (job, namespace) last_over_time(ottla_broker_info[7d])
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} does not answer'
          description: The broker is down, frozen or unreachable. Read its log.
      - alert: OttlaBrokerUnhealthy
        expr: ottla_healthy == 0
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} is not healthy'
          description: Its page /health has the reasons.
      - alert: OttlaBrokerFenced
        expr: max by (job, namespace) (ottla_brokers{state="fenced"}) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} registered brokers of {{ $labels.job }} are not running'
          description: Start them, or unregister those that were removed.
      - alert: OttlaNoController
        expr: ottla_has_controller == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has no active controller'
          description: Topics cannot change, and failed leaders are not replaced. Check the controllers and their store.
      - alert: OttlaControllerStoreFilling
        expr: max by (job, namespace) (ottla_controller_store_size_bytes / ottla_controller_store_quota_bytes) > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The etcd of {{ $labels.job }} uses {{ $value | humanizePercentage }} of its quota'
          description: No controller works when it is full. Start etcd with --auto-compaction-retention=5m, and run `etcdctl defrag --cluster` after its first compaction.
      - alert: OttlaOfflinePartitions
        expr: max by (job, namespace) (ottla_offline_partitions) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions of {{ $labels.job }} have no leader'
          description: Clients can neither write nor read them. `ottla cluster health` names them.
      - alert: OttlaUnderMinIsr
        expr: sum by (job, namespace) (ottla_under_min_isr_partitions) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value }} partitions of {{ $labels.job }} refuse writes with acks=all'
          description: They have fewer in-sync replicas than min.insync.replicas. `ottla cluster health` names them.

  - name: ottla-durability
    rules:
      - alert: OttlaUnderReplicated
        expr: sum by (job, namespace) (ottla_under_replicated_partitions) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} partitions of {{ $labels.job }} have replicas that are not in sync'
          description: '`ottla cluster health` names them.'
      - alert: OttlaSlowFollower
        expr: increase(ottla_isr_shrinks_total{cause="lag"}[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} removed running followers from the ISR'
          description: A follower did not catch up within replica.lag.time.max.ms. Check its disk, network and CPU.
      - alert: OttlaUncleanElection
        # A broker that is elected at its start has counted that before its first scrape.
        expr: >-
          max by (job, namespace) (
            increase(ottla_unclean_elections_total[10m]) > 0
            or (ottla_unclean_elections_total > 0 and time() - process_start_time_seconds < 600)
          )
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.job }} elected a leader that may lack acknowledged records'
          description: The last in-sync replica crashed, or a replica outside the ISR was elected.
      - alert: OttlaLogDirectoryOffline
        expr: ottla_offline_log_directories > 0
        labels: { severity: critical }
        annotations:
          summary: A log directory of {{ $labels.instance }} has failed
          description: Repair or replace the disk, and restart the broker.
      - alert: OttlaOfflineReplicas
        expr: ottla_offline_replicas > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} cannot use the logs of {{ $value }} replicas'
          description: A disk has failed, or a log is damaged. The broker's log names it; see `ottla cluster damage`.
      - alert: OttlaLogDamaged
        expr: ottla_damaged_logs > 0
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} has found damage in {{ $value }} logs'
          description: Consumers stop at the damage or miss records. The errors of the broker name the remedy, such as `ottla log repair`.
      # Longer than the default of transaction.max.timeout.ms, 15 minutes.
      - alert: OttlaTransactionHanging
        expr: >
          ottla_partition_last_stable_offset < ottla_partition_high_watermark
          and changes(ottla_partition_last_stable_offset[10m]) == 0
        for: 20m
        labels: { severity: critical }
        annotations:
          summary: 'A transaction stays open in {{ $labels.topic }}-{{ $labels.partition }}'
          description: Consumers with read_committed stop there. Run `kafka-transactions find-hanging --topic {{ $labels.topic }}`.
      - alert: OttlaDiskAlmostFull
        expr: ottla_log_directory_free_bytes / ottla_log_directory_size_bytes < 0.15
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.path }} of {{ $labels.instance }} has {{ $value | humanizePercentage }} free'
          description: Enlarge the disk, shorten the retention, or move partitions.
      - alert: OttlaRemoteStorageFailing
        expr: ottla_remote_storage_failing == 1
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'Remote storage fails for {{ $labels.instance }}: {{ $labels.cause }}'
          description: Segments stay on the local disk until they are copied, and old records may be unreadable.

  - name: ottla-clients
    rules:
      - alert: OttlaGroupLagging
        expr: max by (job, namespace, group, topic) (ottla_group_lag_seconds) > 900
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Group {{ $labels.group }} is {{ $value | humanizeDuration }} behind in {{ $labels.topic }}
          description: Its consumers have stopped or are too slow. Delete the group if it is no longer used.
      - alert: OttlaGroupWithoutCommit
        # Clients work off one partition after the other, so a commit of the last minute in any partition shows progress.
        expr: |
          (
            sum by (job, namespace, group, topic) (ottla_group_uncommitted_records) > 0
            or (
              sum by (job, namespace, group, topic) (ottla_group_uncommitted_records offset 1m) > 0
              and on (job, namespace, group) ottla_group_state{state="Empty"}
            )
          )
          unless on (job, namespace, group)
          (ottla_group_committed_offset unless ottla_group_committed_offset == ottla_group_committed_offset offset 1m)
        # A healthy consumer can need Kafka's default max.poll.interval.ms. One that hangs then leaves, so an empty group counts for another minute.
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Group {{ $labels.group }} has committed none of {{ $value }} records in {{ $labels.topic }}
          description: No commit for 5 minutes. A member is slow, or hangs before its first commit.
      - alert: OttlaClientsThrottled
        expr: rate(ottla_throttle_seconds_total[10m]) > 0.1
        for: 10m
        labels: { severity: info }
        annotations:
          summary: Clients of {{ $labels.instance }} exceed {{ $labels.quota }}
          description: '`ottla quotas` lists the quotas.'
      - alert: OttlaFailedSignIns
        expr: increase(ottla_failed_sign_ins_total[10m]) > 20
        labels: { severity: warning }
        annotations:
          summary: Many sign-ins fail at {{ $labels.instance }}
          description: The audit log has the users and addresses.
      - alert: OttlaAuditLogIncomplete
        expr: increase(ottla_audit_left_out_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: The audit log of {{ $labels.instance }} is above its limits
          description: Its lines with the field leftOut name the senders.
      - alert: OttlaGroupMetricsIncomplete
        expr: ottla_metrics_series_left_out{metric="ottla_group_lag"} > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.instance }} does not report the lag of all groups'
          description: Raise ottla.metrics.max.series.
