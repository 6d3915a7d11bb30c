package io.ridgeline.simulation.trace;

import io.ridgeline.simulation.time.SeededRandom;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.zip.CRC32C;

/// The events of a run: always as a hash, and on request as readable lines. To see the lines of a
/// run, repeat its seed.
public final class Trace {
    /// A line of the trace.
    ///
    /// @param nanos the virtual time
    /// @param from the node, or the sender of a message; empty for events of the whole cluster
    /// @param to the receiver of a message, or empty
    /// @param text the event
    public record Line(long nanos, String from, String to, String text) {}

    private final boolean traced;
    private final List<Line> lines = new ArrayList<>();
    private final CRC32C crc = new CRC32C();
    private long hash = 1;

    /// @param traced whether to keep readable lines
    public Trace(boolean traced) {
        this.traced = traced;
    }

    /// Adds a number to the hash.
    public void mix(long value) {
        hash = SeededRandom.mix(hash ^ value) + value;
    }

    /// Adds the bytes from position to limit to the hash.
    public void mix(ByteBuffer bytes) {
        crc.reset();
        crc.update(bytes.duplicate());
        mix(crc.getValue() << 24 ^ bytes.remaining());
    }

    /// Adds a line, if lines are kept.
    public void log(long nanos, String from, String to, Supplier<String> text) {
        if (traced) {
            lines.add(new Line(nanos, from, to, text.get()));
        }
    }

    /// {@return the hash over the run so far}
    public long hash() {
        return hash;
    }

    /// {@return the lines; empty if they are not kept}
    public List<Line> lines() {
        return Collections.unmodifiableList(lines);
    }
}
