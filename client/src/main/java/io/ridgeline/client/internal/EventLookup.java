package io.ridgeline.client.internal;

import io.netty.channel.EventLoop;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import io.ridgeline.client.Position;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Finds events by their ids. Asks one node, or several if none holds all partitions.
///
/// @param session the events that must be visible
public record EventLookup(
        EventLoop loop,
        UnaryCalls unaryCalls,
        Nodes nodes,
        ClusterMapRefresher refresher,
        ClientOptions options,
        SessionPosition session) {
    /// The pause before asking a node again that could not serve, or searching again if no node is
    /// usable.
    private static final long PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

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
                            : CompletableFuture.failedFuture(reason.toException());
                });
    }

    private CompletableFuture<Optional<RecordedEvent>> search(UUID id, String partitionKey) {
        GetEventRequest request =
                GetEventRequest.newBuilder()
                        .setId(Ids.encode(id))
                        .setPartitionKey(partitionKey)
                        .setVisible(PositionCodec.encode(visible(partitionKey)))
                        .build();
        if (!partitionKey.isEmpty()) {
            return atOneNode(
                    request, NodeSelector.ofSlot(nodes, refresher, Slots.slotOf(partitionKey)));
        }
        ClusterMap map = nodes.map();
        if (map.needsSeveralNodes()) {
            return new Search(request).begin();
        }
        return atOneNode(request, NodeSelector.any(nodes, true))
                .exceptionallyCompose(failed ->
                        reason(failed).code() == ErrorCode.NOT_REPLICA
                                ? refresher
                                        .fetch()
                                        .thenCompose(found ->
                                                found.hasReplicas()
                                                        ? new Search(request).begin()
                                                        : CompletableFuture.failedFuture(failed))
                                : CompletableFuture.failedFuture(reason(failed).toException()));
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
                    throw reason.toException();
                });
    }

    /// Asks nodes one by one, always the one that holds most of the remaining partitions.
    private final class Search {
        private final GetEventRequest request;
        private final SortedSet<Integer> left = nodes.partitions();
        private final Set<Integer> searched = new HashSet<>();
        private final long deadlineNanos = System.nanoTime() + options.timeout().toNanos();
        private final Map<Node, Long> restingUntilNanos = new HashMap<>();
        private final CompletableFuture<Optional<RecordedEvent>> result = new CompletableFuture<>();
        private @Nullable Failure last;
        private @Nullable RecordedEvent found;

        Search(GetEventRequest request) {
            this.request = request;
        }

        CompletableFuture<Optional<RecordedEvent>> begin() {
            loop.execute(this::step);
            return result;
        }

        private void step() {
            long now = System.nanoTime();
            ClusterMap map = nodes.map();
            if (found != null && (deadlineNanos - now <= 0 || best(map, now).isEmpty())) {
                // A partition that cannot be read matters only if no other one has the event.
                result.complete(Optional.of(found));
            } else if (left.isEmpty()) {
                var unused =
                        refresher
                                .fetch()
                                .whenCompleteAsync((any, failed) -> searchChildren(failed), loop);
            } else if (deadlineNanos - now <= 0) {
                giveUp();
            } else {
                best(map, now).ifPresentOrElse(node -> ask(node, map, now), () -> pause(map));
            }
        }

        /// Continues in the partitions that a split or merge has added.
        private void searchChildren(@Nullable Throwable failed) {
            left.addAll(nodes.partitions());
            left.removeAll(searched);
            if (failed != null) {
                result.completeExceptionally(failed);
            } else if (left.isEmpty()) {
                result.complete(Optional.empty());
            } else {
                step();
            }
        }

        private Optional<Node> best(ClusterMap map, long now) {
            return map.replicasOfAny(left).stream()
                    .filter(node -> node.isUsable(now))
                    .filter(node -> now - restingUntilNanos.getOrDefault(node, now) >= 0)
                    .max(Comparator.comparingInt(node -> map.heldBy(node, left).size()));
        }

        private void ask(Node node, ClusterMap map, long now) {
            SortedSet<Integer> held = map.heldBy(node, left);
            unaryCalls.ask(
                    EventStoreGrpc.getGetEventMethod(),
                    request.toBuilder().addAllPartitions(held).build(),
                    node,
                    UnaryCalls.share(deadlineNanos - now),
                    answer -> {
                        node.answered();
                        loop.execute(() -> onFound(answer.getEvent(), held));
                    },
                    failure -> loop.execute(() -> onFailure(node, held, failure)));
        }

        private void onFound(RecordedEvent event, SortedSet<Integer> held) {
            if (found != null && found.getPartition() != event.getPartition()) {
                result.completeExceptionally(
                        Failure.of(
                                        ErrorCode.INVALID_REQUEST,
                                        Outcome.NOTHING_HAPPENED,
                                        "the partition key is needed, since the streams '%s' and '%s' both have an event with this id"
                                                .formatted(found.getStream(), event.getStream()))
                                .toException());
                return;
            }
            found = event;
            left.removeAll(held);
            step();
        }

        private void onFailure(Node node, SortedSet<Integer> held, Failure failure) {
            Failure reason = UnaryCalls.notHappened(failure, node);
            boolean isBehind = nodes.isBehind(reason);
            if (found != null
                    && reason.code() != ErrorCode.NOT_FOUND
                    && reason.code() != ErrorCode.INVALID_REQUEST) {
                left.removeAll(held);
            } else if (reason.code() == ErrorCode.NOT_FOUND && !isBehind) {
                node.answered();
                left.removeAll(held);
                searched.addAll(held);
            } else if (!reason.isTransient() && !isBehind) {
                result.completeExceptionally(reason.toException());
                return;
            } else {
                last = reason;
                UnaryCalls.note(node, reason);
                restingUntilNanos.put(node, System.nanoTime() + PAUSE_NANOS);
                if (reason.code() == ErrorCode.NOT_REPLICA) {
                    refresher.refresh();
                }
            }
            step();
        }

        private void pause(ClusterMap map) {
            boolean hopeless =
                    left.stream()
                            .map(map::replicasOf)
                            .anyMatch(holding ->
                                    !holding.isEmpty()
                                            && holding.stream().allMatch(Node::isUnreachable));
            if (options.failFast() && hopeless) {
                giveUp();
                return;
            }
            refresher.refresh();
            Timers.after(loop, PAUSE_NANOS, this::step);
        }

        private void giveUp() {
            Failure reason = last;
            String partitions = String.join(", ", left.stream().map(it -> it.toString()).toList());
            result.completeExceptionally(
                    Failure.of(
                                    reason == null ? ErrorCode.TIMEOUT : reason.code(),
                                    Outcome.NOTHING_HAPPENED,
                                    "no node that holds partition "
                                            + partitions
                                            + " answered"
                                            + (reason == null
                                                    ? " in time"
                                                    : ": " + reason.message()))
                            .toException());
        }
    }
}
