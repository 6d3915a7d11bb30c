package io.ridgeline.engine.context;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.event.Ordinals;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/// A hybrid logical clock (Kulkarni and others, 2014). Not thread-safe.
///
/// While it is ahead of the wall clock, it does not stand still, but runs a little slower. So
/// appends at different nodes stay in the order of real time, and the lead shrinks.
public final class HybridClock implements NodeClock {
    /// A wall clock that differs by more from the median of all nodes is ignored.
    private static final long TOLERANCE_MICROS = 500_000;

    /// A clock that is ahead loses one of this many microseconds.
    private static final int SLOWDOWN = 16;

    private static final long SAMPLE_MICROS = 1_000;

    /// The time after which the wall clock of a silent node does not count any more.
    private static final long PEER_MICROS = 3_600_000_000L;

    /// @param offset the wall clock minus this node's monotonic clock
    private record PeerWall(long offset, long heardAt) {}

    private final LongSupplier monotonicNanos;
    private final LongSupplier wallMicros;
    private final Map<NodeId, PeerWall> peers = new TreeMap<>();

    private int node;
    private long last = Ordinals.TIME_MIN;

    // The time from which the clock runs, and the monotonic time at which it had it.
    private long baseMicros = Ordinals.toMicros(Ordinals.TIME_MIN);
    private long baseAt;

    /// The trusted wall clock minus the monotonic clock.
    private long wallOffset;

    private long sampledAt;

    /// @param node the number of this node
    /// @param monotonicNanos a clock that never jumps
    /// @param wallMicros the time since 1970, which may be wrong and may jump
    public HybridClock(int node, LongSupplier monotonicNanos, LongSupplier wallMicros) {
        this.node = node;
        this.monotonicNanos = monotonicNanos;
        this.wallMicros = wallMicros;
        baseAt = monotonicMicros();
        sampleWall(baseAt);
    }

    /// Sets the number of this node, which no other node may have.
    public void setNode(int number) {
        node = number;
    }

    @Override
    public long now() {
        long at = monotonicMicros();
        return Math.max(last, Ordinals.atMicros(Math.max(running(at), trustedWall(at))));
    }

    @Override
    public long latest() {
        return Math.max(last, Ordinals.atMicros(running(monotonicMicros())));
    }

    @Override
    public long wall() {
        return Ordinals.atMicros(trustedWall(monotonicMicros()));
    }

    @Override
    public long assign(int events) {
        long time = Ordinals.next(now(), node, events);
        raise(Ordinals.ofEvent(time, events - 1));
        return time;
    }

    @Override
    public void raise(long time) {
        if (time <= last) {
            return;
        }
        last = time;
        long at = monotonicMicros();
        if (Ordinals.toMicros(time) > running(at)) {
            baseMicros = Ordinals.toMicros(time);
            baseAt = at;
        }
    }

    @Override
    public long ownWallMicros() {
        return wallMicros.getAsLong();
    }

    @Override
    public void onPeerWall(NodeId peer, long micros) {
        long at = monotonicMicros();
        peers.put(peer, new PeerWall(micros - at, at));
        sampleWall(at);
    }

    /// {@return the wall clocks of those of some other nodes that were heard lately, in
    /// microseconds since 1970}
    public List<Long> wallsOf(Collection<NodeId> nodes) {
        long at = monotonicMicros();
        sampleWall(at);
        return nodes.stream()
                .flatMap(each -> Stream.ofNullable(peers.get(each)))
                .map(peer -> at + peer.offset())
                .toList();
    }

    private long monotonicMicros() {
        return monotonicNanos.getAsLong() / 1_000;
    }

    private long running(long at) {
        long elapsed = at - baseAt;
        return baseMicros + elapsed - elapsed / SLOWDOWN;
    }

    private long trustedWall(long at) {
        if (at - sampledAt >= SAMPLE_MICROS) {
            sampleWall(at);
        }
        return at + wallOffset;
    }

    /// Of two clocks in the middle, the earlier one counts: a clock that is behind does no lasting
    /// harm.
    private void sampleWall(long at) {
        sampledAt = at;
        peers.values().removeIf(peer -> at - peer.heardAt() > PEER_MICROS);
        long own = wallMicros.getAsLong() - at;
        long[] offsets = new long[peers.size() + 1];
        int count = 0;
        for (PeerWall peer : peers.values()) {
            offsets[count++] = peer.offset();
        }
        offsets[count] = own;
        Arrays.sort(offsets);
        long median = offsets[count / 2];
        wallOffset = Math.abs(own - median) <= TOLERANCE_MICROS ? own : median;
    }
}
