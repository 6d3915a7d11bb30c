package io.ridgeline.engine.settings;

import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.quorum.QuorumPolicy;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/// The settings of a shard.
///
/// @param self this incarnation of the node; its start time must be saved already
/// @param bucket the number of the bucket, from 0
/// @param clusterId messages of other clusters are refused
/// @param replicas the configured replicas of every partition of the bucket, also of those that
///   have none on this node. They become the first members of a new log; after that, the log
///   decides
/// @param quorum chooses the quorums of a new log
/// @param adaptation chooses smaller quorums while replicas are silent
/// @param convertsOldLogs whether the operator has agreed to the raise of logs that are older than
///   all of `versions` (V4)
public record ShardSettings(
        Incarnation self,
        int bucket,
        UUID clusterId,
        SortedMap<PartitionId, List<NodeId>> replicas,
        QuorumPolicy quorum,
        AdaptationPolicy adaptation,
        Limits limits,
        Timings timings,
        ProtocolVersions versions,
        boolean convertsOldLogs) {
    public ShardSettings {
        TreeMap<PartitionId, List<NodeId>> copy = new TreeMap<>();
        replicas.forEach((partition, nodes) -> {
            List<NodeId> sorted = nodes.stream().sorted().distinct().toList();
            if (sorted.isEmpty() || sorted.size() != nodes.size()) {
                throw new IllegalArgumentException(
                        "replicas of partition " + partition + ": " + nodes);
            }
            // Fails here, at the start, if the policy has no quorum for this number.
            quorum.quorum(sorted.size());
            copy.put(partition, sorted);
        });
        replicas = Collections.unmodifiableSortedMap(copy);
    }

    /// {@return the quorums for a number of members}
    ///
    /// A partition passes through other sizes than the configured one, for example after a
    /// recovery. If the policy does not support a size, majorities count.
    public Quorum quorumOf(int members) {
        try {
            return quorum.quorum(members);
        } catch (IllegalArgumentException e) {
            return Quorum.forWrite(members, members / 2 + 1);
        }
    }
}
