package io.ridgeline.engine.health;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/// A message between the [HostMonitor]s of two nodes.
///
/// Layout: flag for an echo, u64 time. A probe continues with u8 state, zigzag sync, varint disk
/// rate, varint answering peers, a varint number of delays, each with string node and varint delay,
/// and an optional flag for a full disk. Anything after that is skipped.
public sealed interface HealthMessage {
    /// Asks for an [Echo], and reports the figures of the sender.
    ///
    /// @param sentAtNanos the time at which it was due, by the sender's clock
    /// @param syncNanos the typical duration of a sync; −1 if there were too few
    /// @param diskBytesPerSecond the recent load on the disk
    /// @param answering the number of peers that answer
    /// @param delayNanos the typical delay to each of these, unless it has lost most of its own
    ///   peers
    /// @param isDiskFull whether the disk has no space for new events now; the state changes later
    record Probe(
            long sentAtNanos,
            HostState state,
            long syncNanos,
            long diskBytesPerSecond,
            int answering,
            SortedMap<NodeId, Long> delayNanos,
            boolean isDiskFull)
            implements HealthMessage {
        public Probe {
            delayNanos = Collections.unmodifiableSortedMap(new TreeMap<>(delayNanos));
        }
    }

    /// The answer to a probe.
    ///
    /// @param sentAtNanos that of the probe
    record Echo(long sentAtNanos) implements HealthMessage {}

    /// Appends the message.
    default void encode(ByteWriter out) {
        switch (this) {
            case Echo echo -> {
                out.u8(1);
                out.u64(echo.sentAtNanos());
            }
            case Probe probe -> {
                out.u8(0);
                out.u64(probe.sentAtNanos());
                out.u8(probe.state().code());
                out.zigzag(probe.syncNanos());
                out.varint(probe.diskBytesPerSecond());
                out.varint(probe.answering());
                out.varint(probe.delayNanos().size());
                probe.delayNanos()
                        .forEach((node, nanos) -> {
                            out.string(node.name());
                            out.varint(nanos);
                        });
                out.u8(probe.isDiskFull() ? 1 : 0);
            }
        }
    }

    /// Reads the result of [#encode].
    ///
    /// @throws MalformedDataException if the bytes are damaged
    static HealthMessage decode(ByteReader in) {
        boolean isEcho = in.flag();
        long sentAtNanos = in.u64();
        if (isEcho) {
            return new Echo(sentAtNanos);
        }
        HostState state = HostState.of(in.u8());
        long syncNanos = in.zigzag();
        long diskBytesPerSecond = in.size();
        int answering = in.small();
        SortedMap<NodeId, Long> delays = new TreeMap<>();
        for (int left = in.count(2); left > 0; left--) {
            delays.put(node(in.string()), in.size());
        }
        boolean isDiskFull = in.remaining() > 0 && in.flag();
        return new Probe(
                sentAtNanos, state, syncNanos, diskBytesPerSecond, answering, delays, isDiskFull);
    }

    private static NodeId node(String name) {
        try {
            return new NodeId(name);
        } catch (IllegalArgumentException e) {
            throw new MalformedDataException(String.valueOf(e.getMessage()));
        }
    }
}
