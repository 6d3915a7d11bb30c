package io.ridgeline.client.internal;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.Metadata;
import io.grpc.Status;
import io.ridgeline.api.v1.PartitionCoordinator;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Sends the appends from the [AppendQueue] over one [AppendPipeline] per node, retries them, and
/// settles each exactly once. Everything but [#close] runs on the client's event loop, so no locks
/// are needed.
public final class AppendDispatcher implements AppendPipeline.Listener {
    private static final long TICK_MILLIS = 50;
    private static final long STALL_NANOS = Duration.ofSeconds(5).toNanos();

    /// Larger appends get a call of their own, so that they neither delay nor break the shared
    /// call.
    private static final int SHARED_BYTES_MAX = 1024 * 1024;

    private static final int LOST_CONNECTIONS_MAX = 2;
    private static final int HOPS_AT_ONCE = 3;

    private final CallerRunsEventLoop loop;
    private final Nodes nodes;
    private final ClusterMapRefresher refresher;
    private final ClientOptions options;
    private final InFlightLimit budget;
    private final SessionPosition session;
    private final SendOrder order = new SendOrder();

    /// The appends that wait until a server has named its cluster. Until then, nothing is written.
    private final Set<PendingAppend<?>> early = new LinkedHashSet<>();

    private boolean hasMet;
    private boolean meeting;
    private int meetings;

    private final Map<Node, AppendPipeline> lanes = new LinkedHashMap<>();
    private final Set<PendingAppend<?>> alone = new LinkedHashSet<>();
    private final Set<List<PendingAppend<?>>> delayed =
            Collections.newSetFromMap(new IdentityHashMap<>());

    private boolean ticking;
    private volatile boolean closed;

    /// @param budget holds room for each append until it is settled
    /// @param session notes the appends that took effect
    AppendDispatcher(
            CallerRunsEventLoop loop,
            Nodes nodes,
            ClusterMapRefresher refresher,
            ClientOptions options,
            InFlightLimit budget,
            SessionPosition session) {
        this.loop = loop;
        this.nodes = nodes;
        this.refresher = refresher;
        this.options = options;
        this.budget = budget;
        this.session = session;
    }

    /// Fails all appends in flight, and all that follow.
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        loop.execute(() -> {
            failAll("the client was closed");
            lanes.values().forEach(AppendPipeline::close);
        });
    }

    /// Fails the appends in flight. Called on the event loop.
    public void failAll(String reason) {
        Failure failure = Failure.of(ErrorCode.CANCELLED, Outcome.NOTHING_HAPPENED, reason);
        List<PendingAppend<?>> all = new ArrayList<>();
        forEachLive(all::add);
        for (PendingAppend<?> pending : all) {
            pending.maybeDone |= pending.sentNanos != 0;
            settle(pending, failure);
        }
    }

    /// Takes over the submitted appends.
    ///
    /// @param oldest the first append; each links to the next one by [PendingAppend#below]
    void takeOver(@Nullable PendingAppend<?> oldest) {
        long now = System.nanoTime();
        PendingAppend<?> next = oldest;
        while (next != null) {
            PendingAppend<?> pending = next;
            next = pending.below;
            pending.below = null;
            dispatch(pending, now);
        }
        flush();
        tickLater();
    }

    private void flush() {
        for (AppendPipeline lane : lanes.values()) {
            lane.flush();
        }
    }

    private void dispatch(PendingAppend<?> pending, long now) {
        if (closed) {
            settle(
                    pending,
                    Failure.of(
                            ErrorCode.CANCELLED, Outcome.NOTHING_HAPPENED, "the client is closed"));
            return;
        }
        if (!hasMet) {
            early.add(pending);
            meet();
            return;
        }
        Node node = nodes.forSlot(pending.slot, pending.attempts, now);
        if (node == null) {
            Failure hopeless = nodes.hopeless(options.failFast());
            if (hopeless != null) {
                settle(pending, hopeless);
            } else {
                later(List.of(pending), nodes.nanosUntilUsable(pending.slot, now));
            }
        } else if (pending.sizeBytes() > SHARED_BYTES_MAX
                || pending.lostConnections >= LOST_CONNECTIONS_MAX
                || pending.hasMetLock()) {
            // Separate calls may overtake each other, so only one of them goes at a time.
            if (order.mayGo(pending, pending)) {
                sendAlone(pending, node);
            }
        } else if (order.mayGo(pending, node)) {
            lane(node).enqueue(pending);
        }
    }

    /// Asks a server for the identity and the map of its cluster.
    private void meet() {
        if (meeting || early.isEmpty()) {
            return;
        }
        long now = System.nanoTime();
        Node node = nodes.any(now);
        if (node == null) {
            Failure hopeless = nodes.hopeless(options.failFast());
            if (hopeless != null) {
                List<PendingAppend<?>> all = List.copyOf(early);
                early.clear();
                all.forEach(each -> settle(each, hopeless));
            } else {
                meetAfter(nodes.nanosUntilUsable(now));
            }
            return;
        }
        meeting = true;
        refresher.ask(
                node,
                failure -> {
                    meeting = false;
                    if (failure == null || !failure.isTransient()) {
                        onMet();
                        return;
                    }
                    Failure reason = UnaryCalls.notHappened(failure, node);
                    early.forEach(each -> each.lastFailure = reason);
                    UnaryCalls.note(node, reason);
                    nodes.avoid(node);
                    meetings++;
                    boolean another = nodes.any(System.nanoTime()) != null;
                    long pause = Math.max(reason.retryAfterMillis(), Backoff.millis(meetings));
                    meetAfter(
                            another && meetings < nodes.all().size()
                                    ? 0
                                    : TimeUnit.MILLISECONDS.toNanos(pause));
                });
    }

    private void meetAfter(long nanos) {
        meeting = true;
        Timers.after(
                loop,
                nanos,
                () -> {
                    meeting = false;
                    meet();
                });
    }

    private void onMet() {
        hasMet = true;
        long now = System.nanoTime();
        List<PendingAppend<?>> all = List.copyOf(early);
        early.clear();
        all.stream().filter(each -> !each.settled).forEach(each -> dispatch(each, now));
        flush();
    }

    /// Lets the appends go that waited for the end of this attempt.
    private void leave(PendingAppend<?> pending) {
        Collection<PendingAppend<?>> next = order.leave(pending);
        if (!next.isEmpty()) {
            long now = System.nanoTime();
            next.stream().filter(each -> !each.settled).forEach(each -> dispatch(each, now));
            flush();
        }
    }

    private AppendPipeline lane(Node node) {
        AppendPipeline lane = lanes.get(node);
        if (lane == null) {
            lane = new AppendPipeline(node, loop, this);
            lanes.put(node, lane);
        }
        return lane;
    }

    @Override
    public void appended(PendingAppend<?> pending, byte[] message, int offset, int length) {
        session.noteAppended(message, offset, length);
        leave(pending);
        if (!pending.settled) {
            pending.settled = true;
            budget.release(1, pending.sizeBytes());
            pending.onAppended(message, offset, length);
        }
    }

    @Override
    public void failed(PendingAppend<?> pending, Node node, Failure failure) {
        if (pending.settled) {
            leave(pending);
            return;
        }
        long now = System.nanoTime();
        pending.attempts++;
        pending.sentNanos = 0;
        long delayMillis = Math.max(failure.retryAfterMillis(), Backoff.millis(pending.attempts));
        switch (failure.code()) {
            case NOT_COORDINATOR -> {
                if (followHint(pending, node, failure) && pending.attempts <= HOPS_AT_ONCE) {
                    delayMillis = 0;
                }
            }
            case CIRCUIT_OPEN -> {
                if (detour(pending, node, failure, now) && pending.attempts <= HOPS_AT_ONCE) {
                    delayMillis = 0;
                }
            }
            case NOT_READY, QUORUM_UNAVAILABLE -> {
                nodes.avoid(node);
                rerouteFrom(node);
            }
            default -> {}
        }
        retryOrSettle(pending, failure, now, delayMillis * 1_000_000);
        leave(pending);
    }

    @Override
    public void lost(
            Node node,
            List<PendingAppend<?>> sent,
            List<PendingAppend<?>> unsent,
            Failure failure) {
        boolean isRefused = failure.isOfWholeCall();
        for (PendingAppend<?> pending : sent) {
            pending.lostConnections += isRefused ? 0 : 1;
            pending.maybeDone |= !isRefused;
            pending.sentNanos = 0;
        }
        List<PendingAppend<?>> again = new ArrayList<>(sent);
        again.addAll(unsent);
        again.removeIf(it -> it.settled);
        again.forEach(it -> it.lastFailure = failure);
        if (failure.isDenied() || failure.code() == ErrorCode.UNRECOGNIZED) {
            // The server does not allow or does not know this call, so another attempt would fail,
            // too.
            again.forEach(it -> settle(it, failure));
            sent.forEach(this::leave);
            unsent.forEach(this::leave);
            return;
        }
        nodes.avoid(node);
        rerouteFrom(node);
        // One delay for all keeps their order, also with those that have waited behind them.
        sent.forEach(it -> again.addAll(order.leave(it)));
        unsent.forEach(it -> again.addAll(order.leave(it)));
        long now = System.nanoTime();
        Failure hopeless = nodes.hopeless(options.failFast());
        if (nodes.any(now) != null) {
            later(again, 0);
        } else if (hopeless != null) {
            again.forEach(it -> settle(it, hopeless));
        } else {
            later(again, nodes.nanosUntilUsable(now));
        }
    }

    /// Routes the append to the coordinator that a refusal names.
    ///
    /// @return whether it names another node
    private boolean followHint(PendingAppend<?> pending, Node node, Failure failure) {
        String address = failure.details().getOrDefault("coordinator_address", "");
        Node hinted =
                address.isEmpty()
                        ? nodes.map().node(failure.details().getOrDefault("coordinator", ""))
                        : nodes.at(address);
        if (hinted == null || hinted == node) {
            nodes.avoid(node);
            refresher.refreshIfDue();
            return false;
        }
        nodes.route(pending.slot, hinted);
        return true;
    }

    /// Routes the append around a node that cannot reach the coordinator.
    ///
    /// @return whether another node is usable now
    private boolean detour(PendingAppend<?> pending, Node node, Failure failure, long now) {
        long hint = failure.retryAfterMillis();
        long millis = hint > 0 ? hint : Backoff.millis(pending.attempts);
        nodes.backOff(
                node,
                pending.slot,
                failure.partition(),
                now,
                TimeUnit.MILLISECONDS.toNanos(millis));
        refresher.refreshIfDue();
        return nodes.forSlot(pending.slot, pending.attempts, now) != null;
    }

    @Override
    public void learn(PartitionCoordinator coordinator) {
        if (!nodes.learn(coordinator)) {
            refresher.refreshIfDue();
        }
    }

    /// Sends writes elsewhere until a server names the node as a coordinator again.
    private void rerouteFrom(Node node) {
        nodes.unroute(node);
        refresher.refreshIfDue();
    }

    private void retryOrSettle(
            PendingAppend<?> pending, Failure failure, long now, long delayNanos) {
        pending.lastFailure = failure;
        pending.maybeDone |= failure.outcome() == Outcome.UNKNOWN;
        if (failure.isTransient() && now + delayNanos - pending.deadlineNanos < 0) {
            later(List.of(pending), delayNanos);
        } else {
            settle(pending, failure);
        }
    }

    private void later(List<PendingAppend<?>> pendings, long delayNanos) {
        if (pendings.isEmpty()) {
            return;
        }
        List<PendingAppend<?>> batch = List.copyOf(pendings);
        delayed.add(batch);
        Timers.after(
                loop,
                delayNanos,
                () -> {
                    delayed.remove(batch);
                    long now = System.nanoTime();
                    for (PendingAppend<?> pending : batch) {
                        if (!pending.settled) {
                            dispatch(pending, now);
                        }
                    }
                    flush();
                });
        tickLater();
    }

    private void settle(PendingAppend<?> pending, Failure failure) {
        if (pending.settled) {
            return;
        }
        pending.settled = true;
        budget.release(1, pending.sizeBytes());
        session.noteConflict(failure);
        pending.onFailed(pending.maybeDone ? afterUnknown(pending, failure) : failure);
    }

    /// Returns the final failure after an attempt with an unknown outcome. A copy of the request
    /// may still be on its way, so only a conflict that can never go away proves that nothing
    /// happened.
    private static Failure afterUnknown(PendingAppend<?> pending, Failure failure) {
        boolean lasting =
                switch (failure.code()) {
                    case VERSION_CONFLICT ->
                            pending.isLastingConflict(
                                    failure.details().getOrDefault("stream", ""),
                                    failure.number("current_version", -1));
                    case EVENT_ID_CONFLICT, STREAM_DELETED -> true;
                    default -> false;
                };
        return lasting ? failure : failure.with(Outcome.UNKNOWN);
    }

    private void sendAlone(PendingAppend<?> pending, Node node) {
        alone.add(pending);
        pending.sentNanos = System.nanoTime();
        long left = Math.max(1, pending.deadlineNanos - pending.sentNanos);
        ClientCall<List<byte[]>, List<byte[]>> call =
                node.channel.newCall(
                        GrpcMethods.APPEND,
                        CallOptions.DEFAULT.withDeadlineAfter(left, TimeUnit.NANOSECONDS));
        call.start(new Answer(pending, node), new Metadata());
        call.request(2);
        byte[] bytes = pending.encoded.bytes();
        int head = pending.encoded.headLength();
        byte[] request = new byte[bytes.length - head];
        System.arraycopy(bytes, head, request, 0, request.length);
        call.sendMessage(List.of(request));
        call.halfClose();
    }

    private void forEachLive(Consumer<PendingAppend<?>> action) {
        early.forEach(action);
        order.forEachWaiting(action);
        lanes.values().forEach(it -> it.forEach(action));
        alone.forEach(action);
        delayed.forEach(it -> it.forEach(action));
    }

    private void tickLater() {
        if (!ticking && budget.count() > 0 && !closed) {
            ticking = true;
            Timers.after(loop, TimeUnit.MILLISECONDS.toNanos(TICK_MILLIS), this::tick);
        }
    }

    private void tick() {
        ticking = false;
        long now = System.nanoTime();
        List<PendingAppend<?>> late = new ArrayList<>();
        forEachLive(it -> {
            if (!it.settled && now - it.deadlineNanos >= 0) {
                late.add(it);
            }
        });
        for (PendingAppend<?> pending : late) {
            pending.maybeDone |= pending.sentNanos != 0;
            settle(pending, timeout(pending));
        }
        for (AppendPipeline lane : List.copyOf(lanes.values())) {

            lane.checkStalled(now, STALL_NANOS);
        }
        flush();
        tickLater();
    }

    private static Failure timeout(PendingAppend<?> pending) {
        Failure last = pending.lastFailure;
        if (last == null) {
            return Failure.of(ErrorCode.TIMEOUT, Outcome.NOTHING_HAPPENED, "no answer in time");
        }
        // The last refusal explains more than the timeout.
        return last.with("no success in time; last: " + last.message());
    }

    /// Receives the answer to an append with a call of its own.
    private final class Answer extends ClientCall.Listener<List<byte[]>> {
        private final PendingAppend<?> pending;
        private final Node node;
        private byte @Nullable [] message;

        Answer(PendingAppend<?> pending, Node node) {
            this.pending = pending;
            this.node = node;
        }

        @Override
        public void onMessage(List<byte[]> parts) {
            message = parts.get(0);
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            loop.execute(() -> {
                alone.remove(pending);
                byte[] answer = message;
                if (status.isOk() && answer != null) {
                    node.answered();
                    appended(pending, answer, 0, answer.length);
                } else {
                    Failure failure = Failure.of(status, trailers, true);
                    if (failure.code() == ErrorCode.UNAVAILABLE) {
                        node.failed(System.nanoTime(), false, failure.message());
                        nodes.avoid(node);
                    }
                    failed(pending, node, failure);
                }
            });
        }
    }
}
