package io.ridgeline.admin;

import io.ridgeline.client.Erase;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventKey;
import io.ridgeline.client.RidgelineException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The erasures that only some fenced replicas have.
///
/// @param events the events that they name
/// @param unread the reason for each replica whose erasures are unknown
public record UndoneErasures(List<EventKey> events, List<String> unread) {
    private static final int KEYS_IN_ERROR_MAX = 100;

    static UndoneErasures read(OperationContext context, String node, List<Integer> partitions) {
        UndoneErasures found = new UndoneErasures(new ArrayList<>(), new ArrayList<>());
        for (int partition : partitions) {
            try {
                found.events.addAll(context.recovery().erasedEvents(partition, node));
            } catch (RidgelineException e) {
                // A replica that cannot be read must still be able to rejoin.
                found.unread.add(
                        "the erasures of %s were not checked, so repeat those from before the recovery: %s"
                                .formatted(PartitionNumbers.name(partition), e.getMessage()));
            }
        }
        return found;
    }

    /// Erases the events again, and deletes the replicas. An erasure needs all partitions, and
    /// after a missed split some return only with the rejoin; it then comes second.
    void repeatAround(OperationContext context, Runnable rejoin) {
        Optional<RidgelineException> failure = repeat(context);
        if (failure.filter(each -> each.code() == ErrorCode.PERMISSION_DENIED).isPresent()) {
            throw OperationException.refused(
                    "nothing was changed: only these replicas know of the erasure of %,d events, and repeating it needs the role eraser"
                            .formatted(events.size()));
        }
        rejoin.run();
        failure = failure.flatMap(_ -> repeat(context));
        if (failure.isPresent()) {
            throw new OperationException(
                    ErrorCode.INDETERMINATE,
                    "the replicas have rejoined, but %,d erased events may be readable again (%s); repeat the erasures from before the recovery, which concern keys such as %s"
                            .formatted(
                                    events.size(),
                                    failure.get().getMessage(),
                                    events.stream()
                                            .map(EventKey::partitionKey)
                                            .distinct()
                                            .limit(KEYS_IN_ERROR_MAX)
                                            .toList()));
        }
    }

    private Optional<RidgelineException> repeat(OperationContext context) {
        try {
            var _ = context.erasures().erase(Erase.events(events).keepingSnapshots());
            return Optional.empty();
        } catch (RidgelineException e) {
            return Optional.of(e);
        }
    }
}
