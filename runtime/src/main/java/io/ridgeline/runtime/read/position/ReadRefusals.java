package io.ridgeline.runtime.read.position;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.runtime.refusal.Addresses;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.spi.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/// Translates the reasons why a read failed into errors of the API.
public final class ReadRefusals {
    private static final long NANOS_PER_MILLI = 1_000_000;
    private static final String START_AGAIN =
            "discard everything that was derived from the old events, and read from the start";

    private ReadRefusals() {}

    /// {@return the error for a result}
    ///
    /// @throws IllegalArgumentException if the result is no error
    public static Refusal of(ReadIndexResult result, Addresses addresses) {
        PartitionId partition = result.partition();
        Refusal refusal =
                switch (result) {
                    case ReadIndexResult.Ready ready ->
                            throw new IllegalArgumentException("not refused: " + ready);
                    case ReadIndexResult.NotCoordinator refused ->
                            Refusal.of(
                                    ErrorCode.NOT_COORDINATOR,
                                    "this node does not coordinate partition " + partition,
                                    addresses.hint(refused.coordinator()));
                    case ReadIndexResult.QuorumUnavailable refused ->
                            Refusal.of(
                                    ErrorCode.QUORUM_UNAVAILABLE,
                                    "partition %s needs %d replicas, but this node reaches %d; try again later or at another node, or read with LOCAL consistency"
                                            .formatted(
                                                    partition,
                                                    refused.needed(),
                                                    refused.reachable()));
                    case ReadIndexResult.Overloaded refused ->
                            Refusal.overloaded(
                                    refused.limit(), refused.retryAfterNanos() / NANOS_PER_MILLI);
                    case ReadIndexResult.TimedOut refused ->
                            Refusal.of(
                                            ErrorCode.TIMEOUT,
                                            "partition %s is at sequence %d on this node, before the events that must be visible; try again, or ask another node"
                                                    .formatted(partition, refused.lastSequence()),
                                            addresses.hint(refused.coordinator()))
                                    .with("sequence", refused.lastSequence());
                    case ReadIndexResult.OtherHistory refused ->
                            otherHistory(partition, refused.history());
                    case ReadIndexResult.UnknownPartition _ -> PartitionRefusals.unknown(partition);
                    case ReadIndexResult.Locked _ ->
                            PartitionRefusals.locked("a partition key of the read");
                    case ReadIndexResult.Stopped _ ->
                            notReady(partition, "partition %s is stopped on this node");
                };
        return refusal.in(partition);
    }

    /// {@return the error for a read that needs the children of a partition before they have begun}
    public static Refusal awaitingChildren(PartitionId parent) {
        return notReady(
                parent,
                "partition %s has ended, and its children have not begun on this node; try again, or see 'ridgeline layout'");
    }

    /// {@return the error for a child whose parents have not ended}
    public static Refusal planned(PartitionId child) {
        return notReady(
                child,
                "partition %s is planned, and has not begun on this node; try again, or see 'ridgeline layout'");
    }

    /// {@return the error for a position or page token in a partition that this node may not have
    /// heard of yet}
    public static Refusal notBegun(PartitionId partition) {
        return notReady(
                partition,
                "the request names partition %s, which this node does not know; after a split or merge, try again or ask another node, and otherwise check its position or page token");
    }

    /// {@return the error for a position beyond the end of its partition}
    ///
    /// @param sequence the sequence in the position
    /// @param lastSequence the last sequence of the partition; -1 if it is empty
    public static Refusal beyondEnd(PartitionId partition, long sequence, long lastSequence) {
        return beyondEnd(
                partition,
                "partition %s ends at sequence %d, before the position %s"
                        .formatted(partition, lastSequence, Long.toUnsignedString(sequence)));
    }

    /// {@return the error for a version beyond the end of its stream}
    ///
    /// @param version the version at which the client wanted to start
    /// @param nextVersion the version that the next event of the stream gets
    public static Refusal beyondEnd(
            PartitionId partition, String stream, long version, long nextVersion) {
        return beyondEnd(
                partition,
                "the next version of stream %s is %d, before the position %s"
                        .formatted(stream, nextVersion, Long.toUnsignedString(version)));
    }

    private static Refusal beyondEnd(PartitionId partition, String found) {
        return Refusal.of(
                        ErrorCode.HISTORY_MISMATCH,
                        found
                                + ": the cluster was created again or restored from an older copy; "
                                + START_AGAIN)
                .in(partition);
    }

    /// {@return the error for a position that belongs to another cluster}
    public static Refusal otherCluster(UUID here, UUID there) {
        return Refusal.of(
                ErrorCode.HISTORY_MISMATCH,
                "the position belongs to cluster "
                        + there
                        + ", this node to cluster "
                        + here
                        + ": it was created again, or the address leads to another one; "
                        + START_AGAIN,
                Map.of("cluster", here.toString(), "expected", there.toString()));
    }

    /// {@return the error for a position that belongs to another history of its partition}
    public static Refusal otherHistory(PartitionId partition, int history) {
        return Refusal.of(
                        ErrorCode.HISTORY_MISMATCH,
                        "partition "
                                + partition
                                + " is in history "
                                + history
                                + ", the position belongs to another: a repair has given up events; "
                                + START_AGAIN)
                .in(partition)
                .with("history", history);
    }

    /// {@return the error for a position of an older history that lies beyond the fork}
    ///
    /// @param forkSequence the last sequence that both histories share; -1 if none is known to be
    public static Refusal afterFork(PartitionId partition, int history, long forkSequence) {
        if (forkSequence < 0) {
            return otherHistory(partition, history);
        }
        return Refusal.of(
                        ErrorCode.HISTORY_MISMATCH,
                        ("partition %s was recovered as a last resort, and the position lies after the fork at sequence %d: discard"
                                        + " everything that was derived from later events, and continue after %s:%d:%d")
                                .formatted(
                                        partition, forkSequence, partition, history, forkSequence))
                .in(partition)
                .with("history", history)
                .with("fork_sequence", forkSequence);
    }

    /// {@return the error for a partition whose restore is not finished}
    public static Refusal restoring(PartitionId partition) {
        return notReady(
                partition,
                "partition %s is being restored; wait for 'ridgeline restore', or repeat it");
    }

    /// {@return the error for a position of the original cluster whose event was not restored}
    ///
    /// @param sharedSequence the last sequence that both clusters share; -1 if there is none
    public static Refusal afterRestore(PartitionId partition, long sharedSequence) {
        return Refusal.of(
                        ErrorCode.HISTORY_MISMATCH,
                        ("partition %s was restored from a backup up to sequence %d, and the position lies after it: discard"
                                        + " everything that was derived from later events, and continue from an earlier checkpoint")
                                .formatted(partition, sharedSequence))
                .in(partition)
                .with("fork_sequence", sharedSequence);
    }

    /// @param message has a placeholder for the partition
    private static Refusal notReady(PartitionId partition, String message) {
        return Refusal.of(ErrorCode.NOT_READY, message.formatted(partition)).in(partition);
    }

    /// {@return the refusal of an ordered read for which partitions do not close its time}
    public static Refusal notClosed(List<PartitionId> partitions) {
        return Refusal.of(
                        ErrorCode.QUORUM_UNAVAILABLE,
                        "an ordered read needs the coordinators of all its partitions, but those of %s do not answer; see 'ridgeline health', or read without the order"
                                .formatted(partitions))
                .in(partitions.getFirst());
    }
}
