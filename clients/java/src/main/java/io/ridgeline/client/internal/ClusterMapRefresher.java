package io.ridgeline.client.internal;

import io.netty.channel.EventLoop;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetRoutingRequest;
import io.ridgeline.api.v1.GetRoutingResponse;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/// Keeps the [ClusterMap] up to date by asking servers. One request at a time. Thread-safe.
public final class ClusterMapRefresher implements AutoCloseable {
    /// The shortest pause between two requests that nobody waits for. Otherwise, answers without a
    /// coordinator would cause new requests in a circle.
    private static final long PAUSE_NANOS = Duration.ofMillis(250).toNanos();

    private final EventLoop loop;
    private final Nodes nodes;
    private final UnaryCalls unaryCalls;
    private CompletableFuture<ClusterMap> latest =
            CompletableFuture.completedFuture(ClusterMap.UNKNOWN);
    private long startedNanos = System.nanoTime() - PAUSE_NANOS;
    private boolean closed;

    /// The partitions of the slots, for a client that has not needed the map. It names no nodes.
    private volatile ClusterMap slots = ClusterMap.UNKNOWN;

    private volatile boolean hasAskedForSlots;

    public ClusterMapRefresher(EventLoop loop, Nodes nodes, UnaryCalls unaryCalls) {
        this.loop = loop;
        this.nodes = nodes;
        this.unaryCalls = unaryCalls;
    }

    /// Asks a server, unless a request is under way, and does not wait for the answer.
    void refresh() {
        fetch().exceptionally(failed -> ClusterMap.UNKNOWN);
    }

    /// Asks a server, unless a request is under way.
    ///
    /// @return the new map; fails with a [FailureException] if no server answers
    public synchronized CompletableFuture<ClusterMap> fetch() {
        if (latest.isDone() && !closed) {
            startedNanos = System.nanoTime();
            latest =
                    requestRouting()
                            .thenApply(routing -> {
                                nodes.learn(routing);
                                return nodes.map();
                            });
        }
        return latest;
    }

    private CompletableFuture<GetRoutingResponse> requestRouting() {
        return unaryCalls.call(
                EventStoreGrpc.getGetRoutingMethod(),
                GetRoutingRequest.getDefaultInstance(),
                NodeSelector.any(nodes));
    }

    /// {@return a test for the partitions that may have events of a slot}
    ///
    /// Without a map, a read would carry the positions of all partitions that the client has seen.
    /// So this asks once for the slots, but does not learn of other nodes, at which the reads would
    /// then resume.
    public IntPredicate mayHold(int slot) {
        ClusterMap map = nodes.map();
        if (map.hasPartitions()) {
            return map.mayHold(slot);
        }
        if (!hasAskedForSlots && nodes.partitions().size() > 1) {
            askForSlots();
        }
        return slots.mayHold(slot);
    }

    private synchronized void askForSlots() {
        if (!hasAskedForSlots && !closed) {
            hasAskedForSlots = true;
            var unused =
                    requestRouting()
                            .thenAccept(routing ->
                                    slots = ClusterMap.UNKNOWN.with(routing, address -> null));
        }
    }

    /// Asks a server as [#refresh] does, unless the last request has only just begun.
    public synchronized void refreshIfDue() {
        if (System.nanoTime() - startedNanos >= PAUSE_NANOS) {
            refresh();
        }
    }

    /// Asks for the map unless it is known. A call that any node can serve would otherwise never
    /// learn of the nodes at which it can resume.
    void refreshIfUnknown() {
        if (!nodes.map().hasPartitions()) {
            refresh();
        }
    }

    /// Notes a partition that an answer has named, and asks a server if the map is older than that.
    public void notePartition(int partition) {
        nodes.notePartition(partition);
        ClusterMap map = nodes.map();
        if (map.hasPartitions() && !map.contains(partition)) {
            refresh();
        }
    }

    /// Asks one node once.
    ///
    /// @param onEnd called on the event loop, with null after an answer, or else with the failure
    void ask(Node node, Consumer<@Nullable Failure> onEnd) {
        unaryCalls.ask(
                EventStoreGrpc.getGetRoutingMethod(),
                GetRoutingRequest.getDefaultInstance(),
                node,
                routing ->
                        loop.execute(() -> {
                            nodes.learn(routing);
                            onEnd.accept(null);
                        }),
                failure -> loop.execute(() -> onEnd.accept(failure)));
    }

    /// Forgets the map and the state of the nodes.
    public synchronized void reset() {
        nodes.reset();
        latest = CompletableFuture.completedFuture(ClusterMap.UNKNOWN);
        slots = ClusterMap.UNKNOWN;
        hasAskedForSlots = false;
    }

    /// Fails the request that is under way, and sends no more.
    @Override
    public synchronized void close() {
        closed = true;
        latest.completeExceptionally(Feed.cancelled("the client was closed"));
    }
}
