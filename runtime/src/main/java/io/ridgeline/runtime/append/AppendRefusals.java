package io.ridgeline.runtime.append;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.runtime.refusal.Addresses;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import java.util.Map;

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
        Refusal refusal = describe(result, addresses);
        return result instanceof AppendResult.TooLarge ? refusal : refusal.in(result.partition());
    }

    private static Refusal describe(AppendResult result, Addresses addresses) {
        return switch (result) {
            case AppendResult.Appended _, AppendResult.StepResult _ ->
                    throw new IllegalArgumentException("no error for clients: " + result);
            case AppendResult.VersionConflict conflict -> of(conflict);
            case AppendResult.QueryConflict conflict -> of(conflict);
            case AppendResult.StreamDeleted deleted ->
                    Refusal.of(
                                    ErrorCode.STREAM_DELETED,
                                    "stream \"%s\" was deleted for good; use another name"
                                            .formatted(deleted.stream().stream()))
                            .with("stream", deleted.stream().stream());
            case AppendResult.ConditionTooWide refused ->
                    Refusal.of(
                                    ErrorCode.CONDITION_TOO_WIDE,
                                    "the condition would have to examine too many events, and has no match up to sequence %d; read the query, and use the position of its result"
                                            .formatted(refused.searchedSequence()))
                            .with("searched_sequence", refused.searchedSequence());
            case AppendResult.PositionInvalid refused ->
                    Refusal.of(
                            ErrorCode.POSITION_INVALID,
                            "the position of the condition is not in partition %s of this cluster and history; read the query again with the partition key of the append"
                                    .formatted(refused.partition()));
            case AppendResult.UpgradeRequired refused ->
                    Refusal.of(
                                    ErrorCode.UPGRADE_REQUIRED,
                                    "the request needs version %d; upgrade all nodes, and run 'ridgeline upgrade finish'"
                                            .formatted(refused.version()))
                            .with("version", refused.version());
            case AppendResult.Locked locked ->
                    PartitionRefusals.locked("partition key \"" + locked.key() + "\"");
            case AppendResult.EventIdConflict conflict ->
                    Refusal.of(
                                    ErrorCode.EVENT_ID_CONFLICT,
                                    "event id " + conflict.id() + " " + text(conflict.reason()))
                            .with("id", conflict.id())
                            .with("reason", conflict.reason().name());
            case AppendResult.NotCoordinator refused ->
                    Refusal.of(
                                    ErrorCode.NOT_COORDINATOR,
                                    "this node does not coordinate partition %s; %s"
                                            .formatted(
                                                    refused.partition(),
                                                    refused.coordinator() == null
                                                            ? "no node does at the moment, try again"
                                                            : refused.coordinator().name()
                                                                    + " does"))
                            .with(addresses.hint(refused.coordinator()))
                            .with("epoch", refused.epoch());
            case AppendResult.QuorumUnavailable refused ->
                    Refusal.of(
                                    ErrorCode.QUORUM_UNAVAILABLE,
                                    "partition %s needs %d replicas, but this node reaches %d; nothing was written, try again later or at another node"
                                            .formatted(
                                                    refused.partition(),
                                                    refused.needed(),
                                                    refused.reachable()))
                            .with("needed", refused.needed())
                            .with("reachable", refused.reachable());
            case AppendResult.Overloaded refused ->
                    Refusal.overloaded(
                            refused.limit(), refused.retryAfterNanos() / NANOS_PER_MILLI);
            case AppendResult.StorageFull _ ->
                    Refusal.of(
                            ErrorCode.STORAGE_FULL,
                            "the disk is full, on the coordinator or on replicas that a write needs; reads continue, and writes resume once there is space");
            case AppendResult.TooLarge refused ->
                    Refusal.tooLarge(
                            "events",
                            "storage and transport",
                            "bytes",
                            refused.bytes(),
                            refused.bytesMax());
            case AppendResult.UnknownPartition refused ->
                    PartitionRefusals.unknown(refused.partition());
            case AppendResult.Stopping _ -> Refusal.stopping();
            case AppendResult.Stopped refused ->
                    Refusal.of(
                            ErrorCode.NOT_READY,
                            "partition %s is stopped on this node: %s"
                                    .formatted(refused.partition(), refused.reason()));
            case AppendResult.Discarded _ ->
                    Refusal.of(
                            ErrorCode.NOT_COORDINATOR,
                            "another node took over the partition before the append was confirmed; nothing was written, try again");
            case AppendResult.Indeterminate unknown ->
                    of(unknown.cause()).with("cause", unknown.cause().name());
        };
    }

    private static Refusal of(AppendResult.VersionConflict conflict) {
        String stream = conflict.stream().stream();
        long current = conflict.currentVersion();
        String expected = text(conflict.expected());
        String hint = conflict.expected() instanceof Expectation.NoStream ? TRIMMED_HINT : "";
        String state =
                current < 0
                        ? "has no events"
                        : conflict.expected() instanceof Expectation.NotEmpty
                                ? "has only trimmed events"
                                : "is at version " + current;
        return Refusal.of(
                ErrorCode.VERSION_CONFLICT,
                "stream \"%s\" %s, expected %s; read it and decide again%s"
                        .formatted(stream, state, expected, hint),
                Map.of(
                        "stream",
                        stream,
                        "expected",
                        expected,
                        "current_version",
                        Long.toString(current)));
    }

    private static Refusal of(AppendResult.QueryConflict conflict) {
        return Refusal.of(
                ErrorCode.QUERY_CONFLICT,
                "event %s (version %d of stream \"%s\") matches the condition; read the query and decide again"
                        .formatted(conflict.type(), conflict.version(), conflict.stream()),
                Map.of(
                        "id", conflict.id().toString(),
                        "stream", conflict.stream(),
                        "version", Long.toString(conflict.version()),
                        "type", conflict.type(),
                        "history", Long.toString(conflict.history()),
                        "sequence", Long.toString(conflict.sequence())));
    }

    private static Refusal of(AppendResult.Indeterminate.Cause cause) {
        return cause == AppendResult.Indeterminate.Cause.TIMEOUT
                ? Refusal.of(
                        ErrorCode.TIMEOUT,
                        "the append was not confirmed in time and may have happened: repeat it with the same event ids")
                : Refusal.of(
                        ErrorCode.INDETERMINATE,
                        "it is unknown whether the append happened (%s): repeat it with the same event ids"
                                .formatted(cause));
    }

    private static String text(Expectation expectation) {
        return switch (expectation) {
            case Expectation.Any any -> "any";
            case Expectation.NoStream none -> "none";
            case Expectation.StreamExists exists -> "exists";
            case Expectation.Empty _ -> "empty";
            case Expectation.NotEmpty _ -> "not-empty";
            case Expectation.NotTrimmed kept -> "no trim of version " + kept.version();
            case Expectation.SkippedAtMost known -> "at most " + known.count() + " skipped events";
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
