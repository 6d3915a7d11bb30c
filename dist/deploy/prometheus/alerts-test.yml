# Run with: promtool test rules alerts-test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m
tests:
  - interval: 1m
    input_series: [{series: 'up{job="ridgeline"}', values: 1x4 0x9}]
    alert_rule_test:
      - {alertname: RidgelineNodeDown, eval_time: 5m, exp_alerts: []}
      - alertname: RidgelineNodeDown
        eval_time: 6m
        exp_alerts:
          - exp_labels: {job: ridgeline, severity: warning}
            exp_annotations: {summary: "Prometheus cannot scrape the node", runbook: "docs/operating/runbooks.md#ridgelinenodedown"}
  - interval: 1m
    input_series: [{series: 'ridgeline_sample_timestamp_seconds', values: 0+60x4 240x9}]
    alert_rule_test:
      - {alertname: RidgelineMonitoringStale, eval_time: 6m, exp_alerts: []}
      - alertname: RidgelineMonitoringStale
        eval_time: 7m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "The node has stopped sampling its state", runbook: "docs/operating/runbooks.md#ridgelinemonitoringstale"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="DISK_STALLED"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineDiskStalled, eval_time: 4m, exp_alerts: []}
      - alertname: RidgelineDiskStalled
        eval_time: 5m
        exp_alerts:
          - exp_labels: {code: DISK_STALLED, severity: critical}
            exp_annotations: {summary: "A write to the disk does not return", runbook: "docs/operating/runbooks.md#ridgelinediskstalled"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="HOST_SICK"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineHostSick, eval_time: 6m, exp_alerts: []}
      - alertname: RidgelineHostSick
        eval_time: 7m
        exp_alerts:
          - exp_labels: {code: HOST_SICK, severity: warning}
            exp_annotations: {summary: "A host is much slower than its peers, cut off from them, or out of disk space", runbook: "docs/operating/runbooks.md#ridgelinehostsick"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="DISK_SLOW"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineDiskSlow, eval_time: 6m, exp_alerts: []}
      - alertname: RidgelineDiskSlow
        eval_time: 7m
        exp_alerts:
          - exp_labels: {code: DISK_SLOW, severity: warning}
            exp_annotations: {summary: "The disk is slow, and so are some writes", runbook: "docs/operating/runbooks.md#ridgelinediskslow"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="BUCKET_SATURATED"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineBucketSaturated, eval_time: 9m, exp_alerts: []}
      - alertname: RidgelineBucketSaturated
        eval_time: 10m
        exp_alerts:
          - exp_labels: {code: BUCKET_SATURATED, severity: warning}
            exp_annotations: {summary: "Writes are limited by the thread of a bucket", runbook: "docs/operating/runbooks.md#ridgelinebucketsaturated"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="DISK_FILLING"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineDiskFilling, eval_time: 9m, exp_alerts: []}
      - alertname: RidgelineDiskFilling
        eval_time: 10m
        exp_alerts:
          - exp_labels: {code: DISK_FILLING, severity: warning}
            exp_annotations: {summary: "The disk will soon be full", runbook: "docs/operating/runbooks.md#ridgelinediskfilling"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="PARTITION_STOPPED"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelinePartitionStopped, eval_time: 4m, exp_alerts: []}
      - alertname: RidgelinePartitionStopped
        eval_time: 5m
        exp_alerts:
          - exp_labels: {code: PARTITION_STOPPED, severity: critical}
            exp_annotations: {summary: "A replica has stopped", runbook: "docs/operating/runbooks.md#ridgelinepartitionstopped"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="PARTITION_UNAVAILABLE"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelinePartitionUnavailable, eval_time: 4m, exp_alerts: []}
      - alertname: RidgelinePartitionUnavailable
        eval_time: 5m
        exp_alerts:
          - exp_labels: {code: PARTITION_UNAVAILABLE, severity: critical}
            exp_annotations: {summary: "Writes to some partitions fail", runbook: "docs/operating/runbooks.md#ridgelinepartitionunavailable"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="STUCK_EVENTS"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineStuckEvents, eval_time: 4m, exp_alerts: []}
      - alertname: RidgelineStuckEvents
        eval_time: 5m
        exp_alerts:
          - exp_labels: {code: STUCK_EVENTS, severity: critical}
            exp_annotations: {summary: "Writes are ordered but not confirmed", runbook: "docs/operating/runbooks.md#ridgelinestuckevents"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="NODE_UNREACHABLE"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineNodeUnreachable, eval_time: 6m, exp_alerts: []}
      - alertname: RidgelineNodeUnreachable
        eval_time: 7m
        exp_alerts:
          - exp_labels: {code: NODE_UNREACHABLE, severity: warning}
            exp_annotations: {summary: "The node has no connection to another member", runbook: "docs/operating/runbooks.md#ridgelinenodeunreachable"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="QUORUM_REDUCED"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineQuorumReduced, eval_time: 5m, exp_alerts: []}
      - alertname: RidgelineQuorumReduced
        eval_time: 6m
        exp_alerts:
          - exp_labels: {code: QUORUM_REDUCED, severity: warning}
            exp_annotations: {summary: "Writes are stored on fewer disks than configured", runbook: "docs/operating/runbooks.md#ridgelinequorumreduced"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="REPLICA_LAGGING"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineReplicaLagging, eval_time: 6m, exp_alerts: []}
      - alertname: RidgelineReplicaLagging
        eval_time: 7m
        exp_alerts:
          - exp_labels: {code: REPLICA_LAGGING, severity: warning}
            exp_annotations: {summary: "A replica does not catch up", runbook: "docs/operating/runbooks.md#ridgelinereplicalagging"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="CONFIRMATION_GAP"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineConfirmationGap, eval_time: 5m, exp_alerts: []}
      - alertname: RidgelineConfirmationGap
        eval_time: 6m
        exp_alerts:
          - exp_labels: {code: CONFIRMATION_GAP, severity: warning}
            exp_annotations: {summary: "A follower waits for confirmations", runbook: "docs/operating/runbooks.md#ridgelineconfirmationgap"}
  - interval: 1m
    input_series: [{series: 'ridgeline_subscriber_stalled_seconds{subscriber="billing"}', values: 0x4 61+60x9}]
    alert_rule_test:
      - {alertname: RidgelineSubscriberStalled, eval_time: 4m, exp_alerts: []}
      - alertname: RidgelineSubscriberStalled
        eval_time: 5m
        exp_alerts:
          - exp_labels: {subscriber: billing, severity: warning}
            exp_annotations: {summary: "A subscriber has stopped taking events", runbook: "docs/operating/runbooks.md#ridgelinesubscriberstalled"}
  - interval: 1m
    input_series: [{series: 'ridgeline_subscriber_lag_events{subscriber="billing"}', values: 0x4 stale}]
    alert_rule_test:
      - {alertname: RidgelineSubscriberGone, eval_time: 9m, exp_alerts: []}
      - alertname: RidgelineSubscriberGone
        eval_time: 10m
        exp_alerts:
          - exp_labels: {subscriber: billing, severity: warning}
            exp_annotations: {summary: "A named subscriber has disconnected", runbook: "docs/operating/runbooks.md#ridgelinesubscribergone"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="LINK_REVISIONS_CHANGED"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineLinkRevisionsChanged, eval_time: 9m, exp_alerts: []}
      - alertname: RidgelineLinkRevisionsChanged
        eval_time: 10m
        exp_alerts:
          - exp_labels: {code: LINK_REVISIONS_CHANGED, severity: warning}
            exp_annotations: {summary: "The revisions of categories and types may have changed", runbook: "docs/operating/runbooks.md#ridgelinelinkrevisionschanged"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="SLOW_READERS"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineSlowReaders, eval_time: 9m, exp_alerts: []}
      - alertname: RidgelineSlowReaders
        eval_time: 10m
        exp_alerts:
          - exp_labels: {code: SLOW_READERS, severity: warning}
            exp_annotations: {summary: "Slow readers hold much memory", runbook: "docs/operating/runbooks.md#ridgelineslowreaders"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="POSITION_ROUNDED"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelinePositionRounded, eval_time: 4m, exp_alerts: []}
      - alertname: RidgelinePositionRounded
        eval_time: 5m
        exp_alerts:
          - exp_labels: {code: POSITION_ROUNDED, severity: warning}
            exp_annotations: {summary: "A subscriber rounds its positions, and can miss events", runbook: "docs/operating/runbooks.md#ridgelinepositionrounded"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="PREFIX_WITH_STAR"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelinePrefixWithStar, eval_time: 4m, exp_alerts: []}
      - alertname: RidgelinePrefixWithStar
        eval_time: 5m
        exp_alerts:
          - exp_labels: {code: PREFIX_WITH_STAR, severity: warning}
            exp_annotations: {summary: "A group, rule or user probably covers no stream", runbook: "docs/operating/runbooks.md#ridgelineprefixwithstar"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="ZONE_AT_RISK"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineZoneAtRisk, eval_time: 9m, exp_alerts: []}
      - alertname: RidgelineZoneAtRisk
        eval_time: 10m
        exp_alerts:
          - exp_labels: {code: ZONE_AT_RISK, severity: warning}
            exp_annotations: {summary: "The cluster is not safe against the loss of a zone", runbook: "docs/operating/runbooks.md#ridgelinezoneatrisk"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="GROUP_WITHOUT_OWNER"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineGroupWithoutOwner, eval_time: 4m, exp_alerts: []}
      - alertname: RidgelineGroupWithoutOwner
        eval_time: 5m
        exp_alerts:
          - exp_labels: {code: GROUP_WITHOUT_OWNER, severity: warning}
            exp_annotations: {summary: "Any reader may join a consumer group", runbook: "docs/operating/runbooks.md#ridgelinegroupwithoutowner"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="USERS_FILE_INVALID"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineUsersFileInvalid, eval_time: 9m, exp_alerts: []}
      - alertname: RidgelineUsersFileInvalid
        eval_time: 10m
        exp_alerts:
          - exp_labels: {code: USERS_FILE_INVALID, severity: warning}
            exp_annotations: {summary: "The file with the users has a mistake, or cannot be read", runbook: "docs/operating/runbooks.md#ridgelineusersfileinvalid"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="USERS_DIFFER"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineUsersDiffer, eval_time: 9m, exp_alerts: []}
      - alertname: RidgelineUsersDiffer
        eval_time: 10m
        exp_alerts:
          - exp_labels: {code: USERS_DIFFER, severity: warning}
            exp_annotations: {summary: "Nodes have different files with users", runbook: "docs/operating/runbooks.md#ridgelineusersdiffer"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="PROVIDER_KEYS_UNAVAILABLE"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineProviderKeysUnavailable, eval_time: 9m, exp_alerts: []}
      - alertname: RidgelineProviderKeysUnavailable
        eval_time: 10m
        exp_alerts:
          - exp_labels: {code: PROVIDER_KEYS_UNAVAILABLE, severity: warning}
            exp_annotations: {summary: "The keys of the identity provider cannot be loaded", runbook: "docs/operating/runbooks.md#ridgelineproviderkeysunavailable"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="CERTIFICATE_EXPIRING"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineCertificateExpiring, eval_time: 9m, exp_alerts: []}
      - alertname: RidgelineCertificateExpiring
        eval_time: 10m
        exp_alerts:
          - exp_labels: {code: CERTIFICATE_EXPIRING, severity: warning}
            exp_annotations: {summary: "The certificate of the node expires soon, or has expired", runbook: "docs/operating/runbooks.md#ridgelinecertificateexpiring"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="CLOCK_OFFSET"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineClockOffset, eval_time: 9m, exp_alerts: []}
      - alertname: RidgelineClockOffset
        eval_time: 10m
        exp_alerts:
          - exp_labels: {code: CLOCK_OFFSET, severity: warning}
            exp_annotations: {summary: "The clock of the node is wrong", runbook: "docs/operating/runbooks.md#ridgelineclockoffset"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="ORDER_STALLED"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineOrderStalled, eval_time: 9m, exp_alerts: []}
      - alertname: RidgelineOrderStalled
        eval_time: 10m
        exp_alerts:
          - exp_labels: {code: ORDER_STALLED, severity: warning}
            exp_annotations: {summary: "Ordered readers wait for a partition", runbook: "docs/operating/runbooks.md#ridgelineorderstalled"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="COMMIT_TIMES_AHEAD"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineCommitTimesAhead, eval_time: 9m, exp_alerts: []}
      - alertname: RidgelineCommitTimesAhead
        eval_time: 10m
        exp_alerts:
          - exp_labels: {code: COMMIT_TIMES_AHEAD, severity: warning}
            exp_annotations: {summary: "Commit times are ahead of the clock", runbook: "docs/operating/runbooks.md#ridgelinecommittimesahead"}
  - interval: 1m
    input_series: [{series: 'ridgeline_takeover_seconds_count{cause="failure"}', values: 0x4 32x14 64+32x9}]
    alert_rule_test:
      - {alertname: RidgelineFrequentTakeovers, eval_time: 19m, exp_alerts: []}
      - alertname: RidgelineFrequentTakeovers
        eval_time: 28m
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations: {summary: "Coordinators fail again and again", runbook: "docs/operating/runbooks.md#ridgelinefrequenttakeovers"}
  - interval: 1m
    input_series: [{series: 'ridgeline_subscriber_lag_seconds{subscriber="billing"}', values: 0+60x9 stale 660+60x9}]
    alert_rule_test:
      - {alertname: RidgelineSubscriberLagging, eval_time: 15m, exp_alerts: []}
      - alertname: RidgelineSubscriberLagging
        eval_time: 16m
        exp_alerts:
          - exp_labels: {subscriber: billing, severity: warning}
            exp_annotations: {summary: "A subscriber stays far behind", runbook: "docs/operating/runbooks.md#ridgelinesubscriberlagging"}
  - interval: 1m
    input_series: [{series: 'ridgeline_group_state{group="billing"}', values: 3x4 4x9}]
    alert_rule_test:
      - {alertname: RidgelineGroupStopped, eval_time: 4m, exp_alerts: []}
      - alertname: RidgelineGroupStopped
        eval_time: 5m
        exp_alerts:
          - exp_labels: {group: billing, severity: warning}
            exp_annotations: {summary: "A consumer group has stopped at a limit of parked streams", runbook: "docs/operating/runbooks.md#ridgelinegroupstopped"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="GROUP_GAP"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineGroupGap, eval_time: 4m, exp_alerts: []}
      - alertname: RidgelineGroupGap
        eval_time: 5m
        exp_alerts:
          - exp_labels: {code: GROUP_GAP, severity: warning}
            exp_annotations: {summary: "A consumer group has lost events to a forced trim", runbook: "docs/operating/runbooks.md#ridgelinegroupgap"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="GROUP_MEMBER_BUSY"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineGroupMemberBusy, eval_time: 9m, exp_alerts: []}
      - alertname: RidgelineGroupMemberBusy
        eval_time: 10m
        exp_alerts:
          - exp_labels: {code: GROUP_MEMBER_BUSY, severity: warning}
            exp_annotations: {summary: "A member of a consumer group is stuck in one batch", runbook: "docs/operating/runbooks.md#ridgelinegroupmemberbusy"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="TIMERS_PAUSED"}', values: 0x4 1x20}]
    alert_rule_test:
      - {alertname: RidgelineTimersPaused, eval_time: 6m, exp_alerts: []}
      - alertname: RidgelineTimersPaused
        eval_time: 7m
        exp_alerts:
          - exp_labels: {code: TIMERS_PAUSED, severity: warning}
            exp_annotations: {summary: "Due timers wait for an operator", runbook: "docs/operating/runbooks.md#ridgelinetimerspaused"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="TIMERS_OVERDUE"}', values: 0x4 1x20}]
    alert_rule_test:
      - {alertname: RidgelineTimersOverdue, eval_time: 9m, exp_alerts: []}
      - alertname: RidgelineTimersOverdue
        eval_time: 10m
        exp_alerts:
          - exp_labels: {code: TIMERS_OVERDUE, severity: warning}
            exp_annotations: {summary: "Timers fire late", runbook: "docs/operating/runbooks.md#ridgelinetimersoverdue"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="RETENTION_STALLED"}', values: 0x4 1x20}]
    alert_rule_test:
      - {alertname: RidgelineRetentionStalled, eval_time: 19m, exp_alerts: []}
      - alertname: RidgelineRetentionStalled
        eval_time: 20m
        exp_alerts:
          - exp_labels: {code: RETENTION_STALLED, severity: warning}
            exp_annotations: {summary: "Old events are not being deleted", runbook: "docs/operating/runbooks.md#ridgelineretentionstalled"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="SCHEMAS_DAMAGED"}', values: 0x4 1x20}]
    alert_rule_test:
      - {alertname: RidgelineSchemasDamaged, eval_time: 19m, exp_alerts: []}
      - alertname: RidgelineSchemasDamaged
        eval_time: 20m
        exp_alerts:
          - exp_labels: {code: SCHEMAS_DAMAGED, severity: warning}
            exp_annotations: {summary: "The schema registry may have lost a change", runbook: "docs/operating/runbooks.md#ridgelineschemasdamaged"}
  - interval: 1m
    input_series: [{series: 'ridgeline_health_findings{code="RETENTION_PAUSED"}', values: 0x4 1x20}]
    alert_rule_test:
      - {alertname: RidgelineRetentionPaused, eval_time: 19m, exp_alerts: []}
      - alertname: RidgelineRetentionPaused
        eval_time: 20m
        exp_alerts:
          - exp_labels: {code: RETENTION_PAUSED, severity: warning}
            exp_annotations: {summary: "Retention waits for an operator", runbook: "docs/operating/runbooks.md#ridgelineretentionpaused"}
  - interval: 1m
    input_series: [{series: 'ridgeline_group_stalled_seconds{group="billing"}', values: 0x4 61+60x9}]
    alert_rule_test:
      - {alertname: RidgelineGroupStalled, eval_time: 4m, exp_alerts: []}
      - alertname: RidgelineGroupStalled
        eval_time: 5m
        exp_alerts:
          - exp_labels: {group: billing, severity: warning}
            exp_annotations: {summary: "A consumer group makes no progress although events wait", runbook: "docs/operating/runbooks.md#ridgelinegroupstalled"}
  - interval: 1m
    input_series: [{series: 'ridgeline_group_parked_streams{group="billing"}', values: 0x4 1x9}]
    alert_rule_test:
      - {alertname: RidgelineGroupStreamsParked, eval_time: 4m, exp_alerts: []}
      - alertname: RidgelineGroupStreamsParked
        eval_time: 5m
        exp_alerts:
          - exp_labels: {group: billing, severity: warning}
            exp_annotations: {summary: "Streams of a consumer group wait for an operator", runbook: "docs/operating/runbooks.md#ridgelinegroupstreamsparked"}
  - interval: 1m
    input_series: [{series: 'ridgeline_group_lag_seconds{group="billing"}', values: 0+60x9 stale 660+60x9}]
    alert_rule_test:
      - {alertname: RidgelineGroupLagging, eval_time: 15m, exp_alerts: []}
      - alertname: RidgelineGroupLagging
        eval_time: 16m
        exp_alerts:
          - exp_labels: {group: billing, severity: warning}
            exp_annotations: {summary: "A consumer group stays far behind", runbook: "docs/operating/runbooks.md#ridgelinegrouplagging"}
  - interval: 5m
    input_series:
      # One node has missed the backup, and another cluster has never had one.
      - {series: 'ridgeline_backup_timestamp_seconds{job="a", instance="1"}', values: 3600x340}
      - {series: 'ridgeline_backup_timestamp_seconds{job="a", instance="2"}', values: 1x340}
      - {series: 'ridgeline_backup_timestamp_seconds{job="b"}', values: 0x340}
    alert_rule_test:
      - {alertname: RidgelineBackupOld, eval_time: 27h, exp_alerts: []}
      - alertname: RidgelineBackupOld
        eval_time: 27h15m
        exp_alerts:
          - exp_labels: {job: a, severity: warning}
            exp_annotations: {summary: "The last backup is older than 26 hours", runbook: "docs/operating/runbooks.md#ridgelinebackupold"}
      - {alertname: RidgelineBackupMissing, eval_time: 25h, exp_alerts: []}
      - alertname: RidgelineBackupMissing
        eval_time: 27h
        exp_alerts:
          - exp_labels: {job: b, severity: warning}
            exp_annotations: {summary: "The cluster has never had a complete backup", runbook: "docs/operating/runbooks.md#ridgelinebackupmissing"}
  - interval: 1m
    # All targets vanish, as they do while all pods are pending.
    input_series: [{series: 'ridgeline_sample_timestamp_seconds{job="ridgeline"}', values: 0+60x4 stale}]
    alert_rule_test:
      - {alertname: RidgelineMetricsAbsent, eval_time: 6m, exp_alerts: []}
      - alertname: RidgelineMetricsAbsent
        eval_time: 7m
        exp_alerts:
          - exp_labels: {job: ridgeline, severity: critical}
            exp_annotations: {summary: "Prometheus has no data from any node", runbook: "docs/operating/runbooks.md#ridgelinemetricsabsent"}
