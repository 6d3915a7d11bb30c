package io.ridgeline.runtime.append;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.runtime.refusal.Addresses;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import java.util.SortedMap;
import java.util.TreeMap;

/// Translates the reasons why an append failed into errors of the API.
public final class AppendRefusals {
    private static final long NANOS_PER_MILLI = 1_000_000;

    private static final String TRIMMED_HINT =
            "; if the read returns nothing, all its events were trimmed, so expect its version";

    private AppendRefusals() {}

    /// {@return the error for a result}
    ///
    /// @throws IllegalArgumentException if the append succeeded
    public static Refusal of(AppendResult result, Addresses addresses) {
        SortedMap<String, String> metadata = new TreeMap<>();
        metadata.put("partition", result.partition().toString());
        return switch (result) {
            case AppendResult.Appended appended ->
                    throw new IllegalArgumentException("a success: " + appended);
            case AppendResult.VersionConflict conflict -> {
                metadata.put("stream", conflict.stream().stream());
                metadata.put("expected", text(conflict.expected()));
                metadata.put("current_version", Long.toString(conflict.currentVersion()));
                yield new Refusal(
                        ErrorCode.VERSION_CONFLICT,
                        "stream \"%s\" %s, expected %s; read it and decide again"
                                        .formatted(
                                                conflict.stream().stream(),
                                                conflict.currentVersion() < 0
                                                        ? "has no events"
                                                        : "is at version "
                                                                + conflict.currentVersion(),
                                                text(conflict.expected()))
                                + (conflict.expected() instanceof Expectation.NoStream
                                        ? TRIMMED_HINT
                                        : ""),
                        metadata);
            }
            case AppendResult.QueryConflict conflict -> {
                metadata.put("id", conflict.id().toString());
                metadata.put("stream", conflict.stream());
                metadata.put("version", Long.toString(conflict.version()));
                metadata.put("type", conflict.type());
                metadata.put("history", Integer.toString(conflict.history()));
                metadata.put("sequence", Long.toString(conflict.sequence()));
                yield new Refusal(
                        ErrorCode.QUERY_CONFLICT,
                        "event %s (version %d of stream \"%s\") matches the condition; read the query and decide again"
                                .formatted(conflict.type(), conflict.version(), conflict.stream()),
                        metadata);
            }
            case AppendResult.ConditionTooWide refused -> {
                metadata.put("searched_sequence", Long.toString(refused.searchedSequence()));
                yield new Refusal(
                        ErrorCode.CONDITION_TOO_WIDE,
                        "the condition would have to examine too many events, and has no match up to sequence "
                                + refused.searchedSequence()
                                + "; read the query, and use the position of its result",
                        metadata);
            }
            case AppendResult.PositionInvalid refused ->
                    new Refusal(
                            ErrorCode.POSITION_INVALID,
                            "the position of the condition is not in partition "
                                    + refused.partition()
                                    + " of this cluster and history; read the query again with the partition key of the append",
                            metadata);
            case AppendResult.UpgradeRequired refused -> {
                metadata.put("version", Integer.toString(refused.version()));
                yield new Refusal(
                        ErrorCode.UPGRADE_REQUIRED,
                        "the request needs version %d; upgrade all nodes, and run 'ridgeline upgrade finish'"
                                .formatted(refused.version()),
                        metadata);
            }
            case AppendResult.StepResult step ->
                    throw new IllegalArgumentException("not for clients: " + step);
            case AppendResult.Locked locked ->
                    PartitionRefusals.locked("partition key \"" + locked.key() + "\"", metadata);
            case AppendResult.EventIdConflict conflict -> {
                metadata.put("id", conflict.id().toString());
                metadata.put("reason", conflict.reason().name());
                yield new Refusal(
                        ErrorCode.EVENT_ID_CONFLICT,
                        "event id " + conflict.id() + " " + text(conflict.reason()),
                        metadata);
            }
            case AppendResult.NotCoordinator refused -> {
                String coordinator =
                        refused.coordinator() == null ? "" : refused.coordinator().name();
                metadata.putAll(addresses.hint(refused.coordinator()));
                metadata.put("epoch", Long.toString(refused.epoch()));
                yield new Refusal(
                        ErrorCode.NOT_COORDINATOR,
                        "this node does not coordinate partition %s; %s"
                                .formatted(
                                        refused.partition(),
                                        coordinator.isEmpty()
                                                ? "no node does at the moment, try again"
                                                : coordinator + " does"),
                        metadata);
            }
            case AppendResult.QuorumUnavailable refused -> {
                metadata.put("needed", Integer.toString(refused.needed()));
                metadata.put("reachable", Integer.toString(refused.reachable()));
                yield new Refusal(
                        ErrorCode.QUORUM_UNAVAILABLE,
                        "partition %s needs %d replicas, but this node reaches %d; nothing was"
                                        .formatted(
                                                refused.partition(),
                                                refused.needed(),
                                                refused.reachable())
                                + " written, try again later or at another node",
                        metadata);
            }
            case AppendResult.Overloaded refused ->
                    Refusal.overloaded(
                            refused.limit(), refused.retryAfterNanos() / NANOS_PER_MILLI, metadata);
            case AppendResult.StorageFull refused ->
                    new Refusal(
                            ErrorCode.STORAGE_FULL,
                            "the disk is full; reads continue, and writes resume once there is space",
                            metadata);
            case AppendResult.TooLarge refused ->
                    Refusal.tooLarge(
                            "events",
                            "storage and transport",
                            "bytes",
                            refused.bytes(),
                            refused.bytesMax());
            case AppendResult.UnknownPartition refused ->
                    new Refusal(
                            ErrorCode.NOT_FOUND, "no partition " + refused.partition(), metadata);
            case AppendResult.Stopping refused ->
                    Refusal.of(ErrorCode.NOT_READY, Refusal.stopping().message(), metadata);
            case AppendResult.Stopped refused ->
                    new Refusal(
                            ErrorCode.NOT_READY,
                            "partition %s is stopped on this node: %s"
                                    .formatted(refused.partition(), refused.reason()),
                            metadata);
            case AppendResult.Discarded refused ->
                    new Refusal(
                            ErrorCode.NOT_COORDINATOR,
                            "another node took over the partition before the append was confirmed; nothing was"
                                    + " written, try again",
                            metadata);
            case AppendResult.Indeterminate unknown -> {
                metadata.put("cause", unknown.cause().name());
                yield unknown.cause() == AppendResult.Indeterminate.Cause.TIMEOUT
                        ? new Refusal(
                                ErrorCode.TIMEOUT,
                                "the append was not confirmed in time and may have happened: repeat it"
                                        + " with the same event ids",
                                metadata)
                        : new Refusal(
                                ErrorCode.INDETERMINATE,
                                "it is unknown whether the append happened ("
                                        + unknown.cause()
                                        + "): repeat it with the same event ids",
                                metadata);
            }
        };
    }

    private static String text(Expectation expectation) {
        return switch (expectation) {
            case Expectation.Any any -> "any";
            case Expectation.NoStream none -> "none";
            case Expectation.StreamExists exists -> "exists";
            case Expectation.ExactVersion exact -> Long.toString(exact.version());
        };
    }

    private static String text(AppendResult.EventIdConflict.Reason reason) {
        return switch (reason) {
            case OTHER_CONTENT -> "belongs to an event with other content";
            case MIXED -> "belongs to an existing event, other ids of the transaction do not";
            case REPEATED_IN_TRANSACTION -> "occurs twice in the transaction";
            case OTHER_ORDER -> "and the other ids belong to existing events in another order";
        };
    }
}
