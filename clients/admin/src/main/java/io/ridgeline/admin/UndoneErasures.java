package io.ridgeline.admin;

import io.ridgeline.client.Erase;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventKey;
import io.ridgeline.client.RidgelineException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// The erasures that only some fenced replicas have.
///
/// @param events the events that they name
/// @param unread the reason for each replica whose erasures are unknown
/// @param isExported whether the caller has stored the events, so that the replicas are not needed
///   to repeat their erasure
public record UndoneErasures(List<EventKey> events, List<String> unread, boolean isExported) {
    /// The failures that say nothing about the replica. Other temporary errors can last until it
    /// has rejoined.
    private static final Set<ErrorCode> UNANSWERED =
            Set.of(
                    ErrorCode.TIMEOUT,
                    ErrorCode.INDETERMINATE,
                    ErrorCode.UNAVAILABLE,
                    ErrorCode.NOT_READY,
                    ErrorCode.OVERLOADED,
                    ErrorCode.CIRCUIT_OPEN,
                    ErrorCode.CANCELLED);

    static UndoneErasures read(OperationContext context, String node, List<Integer> partitions) {
        UndoneErasures found = new UndoneErasures(new ArrayList<>(), new ArrayList<>(), false);
        for (int partition : partitions) {
            try {
                found.events.addAll(context.recovery().erasedEvents(partition, node));
            } catch (RidgelineException e) {
                if (UNANSWERED.contains(e.code())) {
                    throw OperationException.refused(
                            "nothing was changed: the erasures of %s could not be read (%s); try again"
                                    .formatted(PartitionNumbers.name(partition), e.getMessage()));
                }
                // A replica that cannot be read must still be able to rejoin.
                found.unread.add(
                        "the erasures of %s were not checked, so repeat those from before the recovery: %s"
                                .formatted(PartitionNumbers.name(partition), e.getMessage()));
            }
        }
        return found;
    }

    /// Erases the events again, and deletes the replicas. An erasure needs all partitions, and
    /// after a missed split some return only with the rejoin; exported events are then erased
    /// afterwards.
    void repeatAround(OperationContext context, Runnable rejoin) {
        Optional<RidgelineException> failure = repeat(context);
        if (failure.isPresent() && !isExported) {
            throw OperationException.refused(
                    "no replica was deleted: only they know of the erasure of %,d events, and repeating it has failed (%s). It needs the role eraser and all partitions; if these return only with the rejoin, run 'ridgeline partition rejoin' with --export-erasures FILE, and with a new file for --export"
                            .formatted(events.size(), failure.get().getMessage()));
        }
        rejoin.run();
        failure = failure.flatMap(earlier -> repeat(context));
        if (failure.isPresent()) {
            throw new OperationException(
                    ErrorCode.INDETERMINATE,
                    "the replicas have rejoined, but %,d erased events may be readable again (%s); erase each exported one with 'ridgeline erase --event ID --partition-key K --keep-snapshots'"
                            .formatted(events.size(), failure.get().getMessage()));
        }
    }

    private Optional<RidgelineException> repeat(OperationContext context) {
        try {
            var unused = context.erasures().erase(Erase.events(events).keepingSnapshots());
            return Optional.empty();
        } catch (RidgelineException e) {
            return Optional.of(e);
        }
    }
}
