package io.ridgeline.runtime.read.log;

import io.ridgeline.spi.event.StreamKey;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLongArray;

/// The node's one counter of trims, tombstones, skips and erasures. Everything that holds events
/// after reading them notes the count before the read, and checks them again once it has risen. A
/// removal is counted some milliseconds after this node has published it. Thread-safe.
public final class RemovalCounter {
    /// Streams share these slots by their hash, so a trim rarely concerns the events of others.
    private static final int SLOTS = 4_096;

    private static final long INTEREST_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final AtomicLongArray lastBySlot = new AtomicLongArray(SLOTS);
    private volatile long lastInAnyStream;
    private volatile long count;
    private volatile long wantedAtNanos = System.nanoTime() - INTEREST_NANOS;

    /// {@return a number that rises with each removal, and whenever one may have gone unseen}
    public long count() {
        return count;
    }

    /// {@return the [#count] after the last removal that may concern a stream}
    public long lastIn(StreamKey stream) {
        return Math.max(lastInAnyStream, lastBySlot.get(slotOf(stream)));
    }

    /// Counts a removal in one stream.
    public synchronized void add(StreamKey stream) {
        lastBySlot.set(slotOf(stream), count + 1);
        count++;
    }

    /// Counts a removal in unknown streams.
    public synchronized void addInAnyStream() {
        lastInAnyStream = count + 1;
        count++;
    }

    private static int slotOf(StreamKey stream) {
        return Math.floorMod(stream.stream().hashCode(), SLOTS);
    }

    /// Has removals counted for the next two seconds. That costs a read of all new events, so
    /// otherwise they are counted only while consumer groups use this node.
    public void want() {
        wantedAtNanos = System.nanoTime();
    }

    /// {@return whether [#want] was called lately}
    public boolean areWanted() {
        return System.nanoTime() - wantedAtNanos < INTEREST_NANOS;
    }
}
