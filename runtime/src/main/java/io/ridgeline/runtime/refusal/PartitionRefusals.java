package io.ridgeline.runtime.refusal;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.util.List;
import java.util.Map;

/// The errors about a partition that appends, reads and commands share.
public final class PartitionRefusals {
    private PartitionRefusals() {}

    /// {@return the error for a request that a lock holds up}
    public static Refusal locked(String subject) {
        return Refusal.of(
                ErrorCode.LOCKED,
                subject
                        + " waits for the outcome of a transaction; try again, or see 'ridgeline transaction list'");
    }

    /// {@return the error for a request to a node whose circuit breaker is open}
    public static Refusal circuitOpen(
            PartitionId partition, NodeId coordinator, long retryAfterMillis, Addresses addresses) {
        return Refusal.of(
                        ErrorCode.CIRCUIT_OPEN,
                        "node %s, which coordinates partition %s, does not answer this node; nothing was written, try again later or at another node"
                                .formatted(coordinator, partition),
                        addresses.hint(coordinator))
                .in(partition)
                .with("retry_after_millis", Math.max(1, retryAfterMillis));
    }

    /// {@return the error for a partition that is temporarily not readable}
    public static Refusal unreadable(PartitionId partition) {
        return Refusal.of(
                        ErrorCode.NOT_READY,
                        "partition %s is not readable on this node now; try again, or ask another node"
                                .formatted(partition))
                .in(partition);
    }

    /// {@return the error for a partition that does not exist}
    public static Refusal unknown(PartitionId partition) {
        return Refusal.of(ErrorCode.NOT_FOUND, "no partition " + partition).in(partition);
    }

    /// {@return the error for a partition that has no replica on this node}
    public static Refusal notReplica(
            PartitionId partition, List<NodeId> replicas, Addresses addresses) {
        String names = String.join(",", replicas.stream().map(NodeId::name).toList());
        String known =
                String.join(
                        ",",
                        replicas.stream()
                                .map(addresses::of)
                                .filter(address -> !address.isEmpty())
                                .toList());
        return Refusal.of(
                        ErrorCode.NOT_REPLICA,
                        "partition " + partition + " is not on this node; ask one of " + names,
                        Map.of("replicas", names, "replica_addresses", known))
                .in(partition);
    }
}
