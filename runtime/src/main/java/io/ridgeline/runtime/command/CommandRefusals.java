package io.ridgeline.runtime.command;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.command.CommandResult;
import io.ridgeline.runtime.refusal.Addresses;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/// Translates the reasons why an operator's command failed into errors of the API.
public final class CommandRefusals {
    private CommandRefusals() {}

    /// {@return the error for a result}
    ///
    /// @throws IllegalArgumentException if the command succeeded
    public static Refusal of(PartitionId partition, CommandResult result, Addresses addresses) {
        return switch (result) {
            case CommandResult.Done done ->
                    throw new IllegalArgumentException("a success: " + done);
            case CommandResult.Refused refused -> refused(partition, refused.reason());
            case CommandResult.NotCoordinator refused ->
                    elsewhere(
                            partition,
                            "this node does not coordinate partition " + partition,
                            refused.coordinator(),
                            addresses);
            case CommandResult.Unknown unknown ->
                    of(
                            ErrorCode.INDETERMINATE,
                            partition,
                            "it is unknown whether partition %s was changed (%s): repeat the command"
                                    .formatted(partition, unknown.reason()));
        };
    }

    /// {@return the error for a command that has changed nothing}
    public static Refusal refused(PartitionId partition, String reason) {
        return of(ErrorCode.COMMAND_REFUSED, partition, "nothing was changed: " + reason);
    }

    /// {@return the error for a page of a restore, which follows other pages and may be stored in
    /// part}
    static Refusal restoreStopped(PartitionId partition, String reason) {
        return of(
                ErrorCode.COMMAND_REFUSED,
                partition,
                "the restore has stopped, and the events so far are kept: " + reason);
    }

    /// {@return the error for a forced transfer that did not reach its target}
    public static Refusal notTarget(PartitionId partition, NodeId target, Addresses addresses) {
        return elsewhere(
                partition,
                "only %s itself can take over partition %s by force".formatted(target, partition),
                target,
                addresses);
    }

    /// {@return the error for a transfer to a node without a replica}
    public static Refusal notReplica(PartitionId partition, String node, List<NodeId> replicas) {
        return Refusal.invalid(
                "node",
                "\"%s\" has no replica of partition %s; choose one of %s"
                        .formatted(
                                node,
                                partition,
                                String.join(", ", replicas.stream().map(NodeId::name).toList())));
    }

    /// {@return the error for an event that does not exist}
    ///
    /// @param lastSequence the last sequence of the partition; -1 if it is empty
    public static Refusal noEvent(PartitionId partition, long sequence, long lastSequence) {
        return of(
                ErrorCode.NOT_FOUND,
                partition,
                "partition %s has no event with sequence %s; %s"
                        .formatted(
                                partition,
                                Long.toUnsignedString(sequence),
                                lastSequence < 0
                                        ? "it is empty"
                                        : "the last one has sequence " + lastSequence));
    }

    /// {@return the error for a position of another history of the partition}
    ///
    /// @param history the present history
    public static Refusal otherHistory(PartitionId partition, int history) {
        return of(
                ErrorCode.HISTORY_MISMATCH,
                partition,
                "partition %s is in history %d: look the event up again, and use its present position"
                        .formatted(partition, history));
    }

    /// {@return the error for an upgrade that this node prevents, because it runs an earlier
    /// release than another replica}
    public static Refusal outdated(
            PartitionId partition, NodeId self, int version, NodeId other, int otherVersion) {
        return refused(
                partition,
                "node %s supports version %d, and %s only version %d; upgrade %s"
                        .formatted(other, otherVersion, self, version, self));
    }

    /// {@return the error for a command that takes too long}
    public static Refusal timedOut(PartitionId partition) {
        return of(
                ErrorCode.TIMEOUT,
                partition,
                "the change of partition %s was not confirmed in time, and may yet take effect: check"
                                .formatted(partition)
                        + " that enough replicas are up, and repeat the command");
    }

    private static Refusal of(ErrorCode code, PartitionId partition, String message) {
        return Refusal.of(code, message).in(partition);
    }

    private static Refusal elsewhere(
            PartitionId partition, String reason, @Nullable NodeId executor, Addresses addresses) {
        SortedMap<String, String> metadata = addresses.hint(executor);
        String address = metadata.getOrDefault("coordinator_address", "an unknown address");
        metadata.put("partition", partition.toString());
        return new Refusal(
                ErrorCode.NOT_COORDINATOR,
                reason
                        + (executor == null
                                ? "; no node does at the moment, try again"
                                : "; send the command to %s at %s".formatted(executor, address)),
                metadata);
    }
}
