package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.dispatch.EventFeed;
import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.time.EventQueue;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/// Three nodes that share one log and one clock, without replication. Its runs are fast and long.
final class UnreplicatedCluster implements GroupCluster {
    private static final long MILLI = 1_000_000;
    private static final int NODES = 3;
    private static final int EVENTS_MAX = 2_000_000;

    private record Event(StreamKey stream, long version, long ordinal) {}

    private final EventQueue queue = new EventQueue();
    private final SeededRandom random;
    private final Map<StreamKey, List<Long>> ordinals = new LinkedHashMap<>();
    private final List<StreamKey> streams;
    private final List<Event> events = new ArrayList<>();
    private final List<ByteBuffer> stored = new ArrayList<>();
    private final int[] processes = new int[NODES];
    private final long[] pausedUntil = new long[NODES];
    private final long[] isolatedUntil = new long[NODES];
    private final long[] mandates = {1, 0, 0};
    private long epoch = 1;
    private int coordinator;
    private long clock;
    private boolean hasFaults;

    UnreplicatedCluster(SeededRandom random, int streamCount) {
        this.random = random;
        for (int i = 0; i < streamCount; i++) {
            ordinals.put(new StreamKey("s" + i, "s" + i), new ArrayList<>());
        }
        streams = List.copyOf(ordinals.keySet());
    }

    /// Schedules crashes, pauses, isolations and takeovers. Until a time, writes are also slow or
    /// in doubt.
    void injectFaults(long untilNanos) {
        hasFaults = true;
        queue.at(untilNanos, () -> hasFaults = false);
        for (int left = random.between(0, 12); left > 0; left--) {
            queue.at(random.between(0L, untilNanos), this::injectFault);
        }
    }

    private void injectFault() {
        int node = random.between(0, NODES - 1);
        long nanos = random.logUniform(100 * MILLI, 15_000 * MILLI);
        switch (random.between(0, 3)) {
            case 0 -> processes[node]++;
            case 1 -> pausedUntil[node] = queue.now() + nanos;
            case 2 -> isolate(node, nanos);
            default -> takeOver(node, nanos);
        }
    }

    void runUntil(long nanos) {
        while (queue.step(nanos)) {
            if (queue.fired() > EVENTS_MAX) {
                throw new Violation(
                        "work is bounded",
                        "%d events in %.1f s".formatted(EVENTS_MAX, queue.now() / 1e9));
            }
        }
    }

    void isolate(int node, long nanos) {
        isolatedUntil[node] = queue.now() + nanos;
    }

    /// @param unnoticedNanos the time until the deposed coordinator learns of it
    void takeOver(int node, long unnoticedNanos) {
        int deposed = coordinator;
        long lost = epoch;
        coordinator = node;
        mandates[node] = ++epoch;
        queue.after(
                unnoticedNanos,
                () -> mandates[deposed] = mandates[deposed] == lost ? 0 : mandates[deposed]);
    }

    @Override
    public EventQueue queue() {
        return queue;
    }

    @Override
    public int nodes() {
        return NODES;
    }

    @Override
    public int process(int node) {
        return processes[node];
    }

    @Override
    public boolean isPaused(int node) {
        return queue.now() < pausedUntil[node];
    }

    @Override
    public boolean isCut(int from, int to) {
        return from != to && (isIsolated(from) || isIsolated(to));
    }

    private boolean isIsolated(int node) {
        return queue.now() < isolatedUntil[node];
    }

    @Override
    public long mandate(int node) {
        return mandates[node];
    }

    @Override
    public long clock(int node) {
        clock =
                Math.max(
                        clock,
                        Ordinals.atMicros(SimCluster.START_MILLIS * 1_000 + queue.now() / 1_000));
        return clock;
    }

    @Override
    public void raiseClock(int node, long ordinal) {
        clock = Math.max(clock, ordinal);
    }

    @Override
    public EventFeed open(int node, long after) {
        return new Feed(after);
    }

    @Override
    public long activity() {
        return events.size();
    }

    private long latency() {
        return hasFaults && random.chance(0.03)
                ? random.logUniform(10 * MILLI, 5_000 * MILLI)
                : MILLI;
    }

    @Override
    public void read(int node, LongConsumer reply) {
        long length = stored.size();
        if (!isIsolated(node)) {
            queue.after(latency(), () -> reply.accept(length));
        }
    }

    @Override
    public void append(int node, long version, ByteBuffer event, Consumer<Boolean> reply) {
        if (isIsolated(node)) {
            return;
        }
        queue.after(
                latency(),
                () -> {
                    boolean isAppended =
                            version == stored.size() && !(hasFaults && random.chance(0.01));
                    if (isAppended) {
                        stored.add(event);
                    }
                    queue.after(
                            latency(),
                            () -> reply.accept(isAppended && !(hasFaults && random.chance(0.02))));
                });
    }

    @Override
    public List<ByteBuffer> stored() {
        return stored;
    }

    @Override
    public List<StreamKey> streams() {
        return streams;
    }

    @Override
    public List<Long> ordinals(StreamKey stream) {
        return Objects.requireNonNull(ordinals.get(stream));
    }

    @Override
    public void produce(StreamKey stream) {
        clock = clock(0) + 1;
        events.add(new Event(stream, ordinals(stream).size(), clock));
        ordinals(stream).add(clock);
    }

    private final class Feed implements EventFeed {
        private int next;
        private long reached;

        Feed(long after) {
            reached = after;
        }

        @Override
        public LogMerge.Pause read(Sink sink, long goal) {
            while (next < events.size()) {
                Event event = events.get(next++);
                if (event.ordinal() > reached) {
                    reached = event.ordinal();
                    if (!sink.accept(event.stream(), event.version(), reached, () -> new byte[0])
                            || (hasFaults && random.chance(0.1))) {
                        return LogMerge.Pause.YIELDED;
                    }
                }
            }
            raiseClock(0, goal);
            reached = Math.max(reached, goal);
            return LogMerge.Pause.DRAINED;
        }

        @Override
        public long reached() {
            return reached;
        }

        @Override
        public void close() {}
    }
}
