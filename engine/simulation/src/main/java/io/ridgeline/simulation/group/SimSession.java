package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.Directive;
import io.ridgeline.engine.group.GroupTimings;
import io.ridgeline.engine.group.Report;
import io.ridgeline.engine.group.dispatch.Batch;
import io.ridgeline.engine.group.dispatch.Dispatcher;
import io.ridgeline.engine.group.dispatch.EventFeed;
import io.ridgeline.engine.group.dispatch.HandlerFailure;
import io.ridgeline.engine.group.dispatch.RangePosition;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One call of a member, and its [Dispatcher] in the process of a node.
final class SimSession implements Dispatcher.Host {
    private static final long POLL_NANOS = 50_000_000;

    private final SimGroups groups;
    private final GroupCluster cluster;
    private final SimMember member;
    private final Report.Session id;
    private final int node;
    private final int process;
    private final long nanoBase;
    private final long latencyNanos;
    private final Dispatcher dispatcher;
    private final Deque<Runnable> inputs = new ArrayDeque<>();
    private final Map<Long, List<Delivered>> unanswered = new HashMap<>();

    /// The rows that the member has written during this call.
    final Map<Integer, RangeDatabase.Row> rows = new HashMap<>();

    private long leaseEnd;
    private long stepAt = Long.MAX_VALUE;
    private long activity;
    private boolean isLeaving;

    SimSession(
            SimGroups groups,
            SimMember member,
            Report.Session id,
            int node,
            Dispatcher.Options options,
            SeededRandom random) {
        this.groups = groups;
        this.member = member;
        this.id = id;
        this.node = node;
        cluster = groups.cluster();
        process = cluster.process(node);
        nanoBase = random.between(-1_000_000_000_000L, 1_000_000_000_000L);
        latencyNanos = random.logUniform(100_000, 5_000_000);
        dispatcher = new Dispatcher(this, id, member.application().settings, options, now());
        stepAfter(0);
        cluster.queue().after(POLL_NANOS, this::poll);
    }

    Report.Session id() {
        return id;
    }

    int node() {
        return node;
    }

    private long now() {
        return cluster.queue().now() + nanoBase;
    }

    boolean isRunning() {
        return cluster.process(node) == process && !dispatcher.isDone() && !groups.isStopped();
    }

    /// {@return whether the member has an unanswered event of some kind, under a valid assignment}
    boolean holds(Predicate<Delivered> kind) {
        return isRunning()
                && !isLeaving
                && member.uses(this)
                && cluster.queue().now() < leaseEnd
                && unanswered.values().stream().flatMap(List::stream).anyMatch(kind);
    }

    private void poll() {
        if (isRunning()) {
            cluster.queue().after(POLL_NANOS, this::poll);
            if (activity != cluster.activity()) {
                activity = cluster.activity();
                submit(dispatcher::onEvents);
            }
        }
    }

    private void submit(Runnable input) {
        inputs.add(input);
        stepAfter(0);
    }

    private void stepAfter(long nanos) {
        long at = cluster.queue().now() + nanos;
        if (at < stepAt) {
            stepAt = at;
            cluster.queue()
                    .at(
                            at,
                            () -> {
                                if (stepAt == at) {
                                    cluster.runIn(node, process, this::step);
                                }
                            });
        }
    }

    private void step() {
        stepAt = Long.MAX_VALUE;
        if (isRunning()) {
            while (!inputs.isEmpty()) {
                inputs.remove().run();
            }
            boolean hasMore = dispatcher.step(now());
            groups.onQueued(dispatcher.queuedBytes());
            stepAfter(Math.max(20_000, hasMore ? 0 : dispatcher.nanosUntilStep(now())));
        }
    }

    void onDirective(Directive directive) {
        submit(() -> {
            if (directive instanceof Directive.Lease lease) {
                leaseEnd =
                        Math.max(
                                leaseEnd,
                                lease.sentAtNanos() - nanoBase + GroupTimings.LEASE_NANOS);
            }
            dispatcher.onDirective(directive);
        });
    }

    private void fromMember(Runnable message) {
        cluster.queue()
                .after(
                        latencyNanos,
                        () ->
                                submit(() -> {
                                    if (!isLeaving) {
                                        dispatcher.onHeartbeat(now());
                                        message.run();
                                    }
                                }));
    }

    void heartbeat() {
        fromMember(() -> {});
    }

    /// @param generation differs from that of the batch if the member is confused
    void answer(
            Batch batch,
            long generation,
            int handled,
            @Nullable String error,
            int nextBatchEvents) {
        fromMember(() -> {
            List<Delivered> events = Objects.requireNonNull(unanswered.remove(batch.id()));
            if (generation == batch.generation()) {
                events.subList(0, handled).forEach(groups.checker()::onAcknowledged);
            }
            HandlerFailure failure =
                    error == null ? null : member.application().failure(error, batch);
            dispatcher.onAnswer(batch.id(), generation, handled, failure, nextBatchEvents, now());
            if (isLeaving == (generation == batch.generation())) {
                throw new Violation(
                        "exactly the answers of other generations are refused",
                        "%s answers %d in %d".formatted(this, batch.generation(), generation));
            }
        });
    }

    void resume(List<Dispatcher.Resume> positions) {
        fromMember(() -> dispatcher.onResume(positions, now()));
    }

    /// Ends the call as the death of its process does.
    void cancel() {
        fromMember(() -> dispatcher.onMemberLost(now()));
        close();
    }

    void close() {
        fromMember(() -> {
            isLeaving = true;
            dispatcher.leave();
        });
    }

    @Override
    public EventFeed open(
            long after, List<StreamKey> streams, ByteBuffer origin, boolean usesOrigin) {
        return groups.open(node, member.application(), after, origin);
    }

    @Override
    public void send(Report report) {
        groups.send(node, report);
    }

    @Override
    public void deliver(Batch batch) {
        List<Delivered> events = batch.payloads().stream().map(Delivered::decode).toList();
        if (member.uses(this)) {
            events.forEach(event -> member.application().onDelivered.accept(event, batch));
            groups.checker().onDelivered(this, batch, events);
            cluster.queue().after(latencyNanos, () -> member.onBatch(this, batch, events));
        }
        unanswered.put(batch.id(), events);
    }

    @Override
    public void onAssigned(Dispatcher.Share share) {
        cluster.queue().after(latencyNanos, () -> member.onAssigned(this, share));
    }

    @Override
    public void onPositions(List<RangePosition> positions) {
        cluster.queue().after(latencyNanos, () -> member.onPositions(this, positions));
    }

    @Override
    public void onEnded(Dispatcher.Ending reason) {
        isLeaving = true;
        groups.coverage().count("group.ended." + reason);
        cluster.queue().after(latencyNanos, () -> member.onEnded(this));
    }

    @Override
    public long freeBytes() {
        return groups.freeBytes() - dispatcher.queuedBytes();
    }

    @Override
    public long micros() {
        return cluster.queue().now() / 1_000;
    }

    @Override
    public long present() {
        return cluster.clock(node);
    }

    @Override
    public long removals() {
        return member.application().erased.size();
    }

    @Override
    public long lastRemovalIn(StreamKey stream) {
        return removals();
    }

    @Override
    public boolean isRemoved(StreamKey stream, long version, long ordinal) {
        return member.application().erased.contains(ordinal);
    }

    @Override
    public byte @Nullable [] trimmedPlaceholder(StreamKey stream, long version, long ordinal) {
        return member.application().placeholders.get(ordinal);
    }

    @Override
    public String toString() {
        return "%s of %s on n%d".formatted(id.member(), id.group(), node);
    }
}
