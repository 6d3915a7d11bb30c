/// The Java library for operators of a Ridgeline cluster. Begin with [Admin].
///
/// | task | start at | also uses |
/// | --- | --- | --- |
/// | watch the cluster | [Admin#status], [Admin#health], [Monitoring] | [NodeStatus], [ClusterHealth] |
/// | add and remove nodes, split and merge partitions | [Admin#changeLayout] | [LayoutChange], [LayoutPlan], [LayoutStatus] |
/// | upgrade | [Admin#finishUpgrade] | [UpgradeStatus] |
/// | repair | [Admin#verify], [Admin#changeReplica], [Admin#recovery] | [PartitionReport], [ReplicaAction], [QuorumRecovery], [RecoveryPlan] |
/// | manage users | [Users] |  |
/// | write a tool for backups | [Backups] |  |
/// | plan, describe and then run a change, as the `ridgeline` command does | [OperationContext] | each [OperationResult], such as [QuorumChange] |
///
/// Code that follows the manual of the last release keeps working, except for the upgrade steps in
/// the changelog. Anything that the manual does not show may change.
@NullMarked
package io.ridgeline.admin;

import org.jspecify.annotations.NullMarked;
