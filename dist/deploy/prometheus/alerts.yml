# Alerts for a scrape job named "ridgeline". Most of them follow a finding of the nodes, which have the thresholds.
groups:
  - name: ridgeline
    rules:
      - alert: RidgelineNodeDown
        expr: up{job="ridgeline"} == 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Prometheus cannot scrape the node
          runbook: docs/operating/runbooks.md#ridgelinenodedown
      - alert: RidgelineMetricsAbsent
        expr: absent(ridgeline_sample_timestamp_seconds{job="ridgeline"})
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Prometheus has no data from any node
          runbook: docs/operating/runbooks.md#ridgelinemetricsabsent
      - alert: RidgelineMonitoringStale
        expr: time() - ridgeline_sample_timestamp_seconds > 60
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: The node has stopped sampling its state
          runbook: docs/operating/runbooks.md#ridgelinemonitoringstale
      - alert: RidgelineDiskStalled
        expr: ridgeline_health_findings{code="DISK_STALLED"} > 0
        labels: {severity: critical}
        annotations:
          summary: A write to the disk does not return
          runbook: docs/operating/runbooks.md#ridgelinediskstalled
      - alert: RidgelineHostSick
        expr: ridgeline_health_findings{code="HOST_SICK"} > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A host is much slower than its peers, cut off from them, or out of disk space
          runbook: docs/operating/runbooks.md#ridgelinehostsick
      - alert: RidgelineDiskSlow
        expr: ridgeline_health_findings{code="DISK_SLOW"} > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The disk is slow, and so are some writes
          runbook: docs/operating/runbooks.md#ridgelinediskslow
      - alert: RidgelineDiskFilling
        expr: ridgeline_health_findings{code="DISK_FILLING"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The disk will soon be full
          runbook: docs/operating/runbooks.md#ridgelinediskfilling
      - alert: RidgelineBucketSaturated
        expr: ridgeline_health_findings{code="BUCKET_SATURATED"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Writes are limited by the thread of a bucket
          runbook: docs/operating/runbooks.md#ridgelinebucketsaturated
      - alert: RidgelinePartitionStopped
        expr: ridgeline_health_findings{code="PARTITION_STOPPED"} > 0
        labels: {severity: critical}
        annotations:
          summary: A replica has stopped
          runbook: docs/operating/runbooks.md#ridgelinepartitionstopped
      - alert: RidgelinePartitionUnavailable
        expr: ridgeline_health_findings{code="PARTITION_UNAVAILABLE"} > 0
        labels: {severity: critical}
        annotations:
          summary: Writes to some partitions fail
          runbook: docs/operating/runbooks.md#ridgelinepartitionunavailable
      - alert: RidgelineStuckEvents
        expr: ridgeline_health_findings{code="STUCK_EVENTS"} > 0
        labels: {severity: critical}
        annotations:
          summary: Writes are ordered but not confirmed
          runbook: docs/operating/runbooks.md#ridgelinestuckevents
      - alert: RidgelineNodeUnreachable
        expr: ridgeline_health_findings{code="NODE_UNREACHABLE"} > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: The node has no connection to another member
          runbook: docs/operating/runbooks.md#ridgelinenodeunreachable
      - alert: RidgelineQuorumReduced
        expr: ridgeline_health_findings{code="QUORUM_REDUCED"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Writes are stored on fewer disks than configured
          runbook: docs/operating/runbooks.md#ridgelinequorumreduced
      - alert: RidgelineReplicaLagging
        expr: ridgeline_health_findings{code="REPLICA_LAGGING"} > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A replica does not catch up
          runbook: docs/operating/runbooks.md#ridgelinereplicalagging
      - alert: RidgelineConfirmationGap
        expr: ridgeline_health_findings{code="CONFIRMATION_GAP"} > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A follower waits for confirmations
          runbook: docs/operating/runbooks.md#ridgelineconfirmationgap
      - alert: RidgelineSubscriberStalled
        expr: ridgeline_subscriber_stalled_seconds > 0
        labels: {severity: warning}
        annotations:
          summary: A subscriber has stopped taking events
          runbook: docs/operating/runbooks.md#ridgelinesubscriberstalled
      - alert: RidgelineSubscriberLagging
        expr: max by (job, subscriber) (max_over_time(ridgeline_subscriber_lag_seconds[5m])) > 300
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A subscriber stays far behind
          runbook: docs/operating/runbooks.md#ridgelinesubscriberlagging
      - alert: RidgelineSubscriberGone
        expr: >-
          max by (job, subscriber) (max_over_time(ridgeline_subscriber_lag_events{subscriber!~"[(].*"}[1h]))
          unless max by (job, subscriber) (ridgeline_subscriber_lag_events)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A named subscriber has disconnected
          runbook: docs/operating/runbooks.md#ridgelinesubscribergone
      - alert: RidgelineGroupStopped
        expr: ridgeline_group_state >= 4
        labels: {severity: warning}
        annotations:
          summary: A consumer group has stopped at a limit of parked streams
          runbook: docs/operating/runbooks.md#ridgelinegroupstopped
      - alert: RidgelineGroupGap
        expr: ridgeline_health_findings{code="GROUP_GAP"} > 0
        labels: {severity: warning}
        annotations:
          summary: A consumer group has lost events to a forced trim
          runbook: docs/operating/runbooks.md#ridgelinegroupgap
      - alert: RidgelineGroupMemberBusy
        expr: ridgeline_health_findings{code="GROUP_MEMBER_BUSY"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A member of a consumer group is stuck in one batch
          runbook: docs/operating/runbooks.md#ridgelinegroupmemberbusy
      - alert: RidgelineGroupStalled
        expr: ridgeline_group_stalled_seconds > 0
        labels: {severity: warning}
        annotations:
          summary: A consumer group makes no progress although events wait
          runbook: docs/operating/runbooks.md#ridgelinegroupstalled
      - alert: RidgelineGroupStreamsParked
        expr: ridgeline_group_parked_streams > 0
        labels: {severity: warning}
        annotations:
          summary: Streams of a consumer group wait for an operator
          runbook: docs/operating/runbooks.md#ridgelinegroupstreamsparked
      - alert: RidgelineTimersPaused
        expr: ridgeline_health_findings{code="TIMERS_PAUSED"} > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Due timers wait for an operator
          runbook: docs/operating/runbooks.md#ridgelinetimerspaused
      - alert: RidgelineTimersOverdue
        expr: ridgeline_health_findings{code="TIMERS_OVERDUE"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Timers fire late
          runbook: docs/operating/runbooks.md#ridgelinetimersoverdue
      - alert: RidgelineRetentionStalled
        expr: ridgeline_health_findings{code="RETENTION_STALLED"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Old events are not being deleted
          runbook: docs/operating/runbooks.md#ridgelineretentionstalled
      - alert: RidgelineRetentionPaused
        expr: ridgeline_health_findings{code="RETENTION_PAUSED"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Retention waits for an operator
          runbook: docs/operating/runbooks.md#ridgelineretentionpaused
      - alert: RidgelineSchemasDamaged
        expr: ridgeline_health_findings{code="SCHEMAS_DAMAGED"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The schema registry may have lost a change
          runbook: docs/operating/runbooks.md#ridgelineschemasdamaged
      - alert: RidgelineGroupLagging
        expr: max by (job, group) (max_over_time(ridgeline_group_lag_seconds[5m])) > 300
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A consumer group stays far behind
          runbook: docs/operating/runbooks.md#ridgelinegrouplagging
      - alert: RidgelineLinkRevisionsChanged
        expr: ridgeline_health_findings{code="LINK_REVISIONS_CHANGED"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The revisions of categories and types may have changed
          runbook: docs/operating/runbooks.md#ridgelinelinkrevisionschanged
      - alert: RidgelineSlowReaders
        expr: ridgeline_health_findings{code="SLOW_READERS"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Slow readers hold much memory
          runbook: docs/operating/runbooks.md#ridgelineslowreaders
      - alert: RidgelinePositionRounded
        expr: ridgeline_health_findings{code="POSITION_ROUNDED"} > 0
        labels: {severity: warning}
        annotations:
          summary: A subscriber rounds its positions, and can miss events
          runbook: docs/operating/runbooks.md#ridgelinepositionrounded
      - alert: RidgelinePrefixWithStar
        expr: ridgeline_health_findings{code="PREFIX_WITH_STAR"} > 0
        labels: {severity: warning}
        annotations:
          summary: A group, rule or user probably covers no stream
          runbook: docs/operating/runbooks.md#ridgelineprefixwithstar
      - alert: RidgelineZoneAtRisk
        expr: ridgeline_health_findings{code="ZONE_AT_RISK"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The cluster is not safe against the loss of a zone
          runbook: docs/operating/runbooks.md#ridgelinezoneatrisk
      - alert: RidgelineGroupWithoutOwner
        expr: ridgeline_health_findings{code="GROUP_WITHOUT_OWNER"} > 0
        labels: {severity: warning}
        annotations:
          summary: Any reader may join a consumer group
          runbook: docs/operating/runbooks.md#ridgelinegroupwithoutowner
      - alert: RidgelineUsersFileInvalid
        expr: ridgeline_health_findings{code="USERS_FILE_INVALID"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The file with the users has a mistake, or cannot be read
          runbook: docs/operating/runbooks.md#ridgelineusersfileinvalid
      - alert: RidgelineUsersDiffer
        expr: ridgeline_health_findings{code="USERS_DIFFER"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Nodes have different files with users
          runbook: docs/operating/runbooks.md#ridgelineusersdiffer
      - alert: RidgelineProviderKeysUnavailable
        expr: ridgeline_health_findings{code="PROVIDER_KEYS_UNAVAILABLE"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The keys of the identity provider cannot be loaded
          runbook: docs/operating/runbooks.md#ridgelineproviderkeysunavailable
      - alert: RidgelineCertificateExpiring
        expr: ridgeline_health_findings{code="CERTIFICATE_EXPIRING"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The certificate of the node expires soon, or has expired
          runbook: docs/operating/runbooks.md#ridgelinecertificateexpiring
      - alert: RidgelineClockOffset
        expr: ridgeline_health_findings{code="CLOCK_OFFSET"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The clock of the node is wrong
          runbook: docs/operating/runbooks.md#ridgelineclockoffset
      - alert: RidgelineOrderStalled
        expr: ridgeline_health_findings{code="ORDER_STALLED"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Ordered readers wait for a partition
          runbook: docs/operating/runbooks.md#ridgelineorderstalled
      - alert: RidgelineCommitTimesAhead
        expr: ridgeline_health_findings{code="COMMIT_TIMES_AHEAD"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Commit times are ahead of the clock
          runbook: docs/operating/runbooks.md#ridgelinecommittimesahead
      - alert: RidgelineFrequentTakeovers
        expr: >-
          count_over_time((sum by (job) (increase(ridgeline_takeover_seconds_count{cause="failure"}[2m])) > 0)[30m:2m]) >= 4
        labels: {severity: warning}
        annotations:
          summary: Coordinators fail again and again
          runbook: docs/operating/runbooks.md#ridgelinefrequenttakeovers
      - alert: RidgelineBackupOld
        expr: time() - max by (job) (ridgeline_backup_timestamp_seconds > 0) > 26 * 3600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The last backup is older than 26 hours
          runbook: docs/operating/runbooks.md#ridgelinebackupold
      - alert: RidgelineBackupMissing
        expr: max by (job) (max_over_time(ridgeline_backup_timestamp_seconds[1h])) == 0
        for: 26h
        labels: {severity: warning}
        annotations:
          summary: The cluster has never had a complete backup
          runbook: docs/operating/runbooks.md#ridgelinebackupmissing
