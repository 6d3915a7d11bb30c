package io.ridgeline.client.internal;

import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Position;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Finds events by their ids. Asks one node, which fetches from others if it lacks partitions.
///
/// @param session the events that must be visible
public record EventLookup(
        UnaryCalls unaryCalls,
        Nodes nodes,
        ClusterMapRefresher refresher,
        SessionPosition session) {

    /// Finds an event by its id.
    ///
    /// @param partitionKey the key that it was written with; empty to search all partitions
    public CompletableFuture<Optional<RecordedEvent>> find(UUID id, String partitionKey) {
        return search(id, partitionKey)
                .thenApply(found -> {
                    found.ifPresent(event ->
                            session.note(
                                    event.getPartition(), event.getHistory(), event.getSequence()));
                    return found;
                })
                .exceptionallyCompose(failed -> {
                    Failure reason = reason(failed);
                    return session.forget(reason)
                            ? find(id, partitionKey)
                            : CompletableFuture.failedFuture(new FailureException(reason));
                });
    }

    private CompletableFuture<Optional<RecordedEvent>> search(UUID id, String partitionKey) {
        GetEventRequest request =
                GetEventRequest.newBuilder()
                        .setId(Ids.encode(id))
                        .setPartitionKey(partitionKey)
                        .setVisible(visible(partitionKey).toMessage())
                        .build();
        return atOneNode(
                request,
                partitionKey.isEmpty()
                        ? NodeSelector.forLookup(nodes, refresher::refreshIfDue)
                                .preferring(nodes.map().mainCoordinator())
                        : ofKey(Slots.slotOf(partitionKey)));
    }

    private NodeSelector ofKey(int slot) {
        return NodeSelector.ofSlot(nodes, refresher::refresh, slot)
                .preferring(nodes.map().coordinatorOf(slot));
    }

    private Position visible(String partitionKey) {
        return session.including(
                partitionKey.isEmpty()
                        ? any -> true
                        : refresher.mayHold(Slots.slotOf(partitionKey)),
                Position.START);
    }

    private static Failure reason(Throwable failed) {
        Throwable cause = failed instanceof CompletionException ? failed.getCause() : failed;
        if (cause instanceof FailureException known) {
            return known.failure();
        }
        throw new CompletionException(cause);
    }

    private CompletableFuture<Optional<RecordedEvent>> atOneNode(
            GetEventRequest request, NodeSelector candidates) {
        return unaryCalls
                .call(EventStoreGrpc.getGetEventMethod(), request, candidates)
                .handle((answer, failed) -> {
                    if (failed == null) {
                        return Optional.of(answer.getEvent());
                    }
                    Failure reason = reason(failed);
                    if (reason.code() == ErrorCode.NOT_FOUND) {
                        return Optional.empty();
                    }
                    throw new FailureException(reason);
                });
    }
}
