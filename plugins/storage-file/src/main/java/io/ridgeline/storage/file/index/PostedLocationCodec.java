package io.ridgeline.storage.file.index;

import io.ridgeline.spi.codec.Varints;
import io.ridgeline.storage.file.segment.Location;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Reads or writes the [PostedLocation]s in a block of a [PostingTable]. Not thread-safe.
///
/// ```
/// known    length, signed log id, signed segment, signed offset
/// unknown  0
/// ```
///
/// All are varints. The signed ones are differences to the previous known location of the key in
/// the block, or to 0.
final class PostedLocationCodec {
    static final int BYTES_MAX = 20;

    private int length;
    private int logId;
    private long segment;
    private int offset;

    /// Begins a key or a block.
    void reset() {
        length = 0;
        logId = 0;
        segment = 0;
        offset = 0;
    }

    void read(BlockContent content) {
        length = (int) content.unsigned();
        if (length > 0) {
            logId += (int) content.signed();
            segment += content.signed();
            offset += (int) content.signed();
        }
    }

    /// {@return the location that was read last; null if it is unknown}
    @Nullable PostedLocation current() {
        return length == 0 ? null : new PostedLocation(logId, Location.of(segment, offset), length);
    }

    void write(@Nullable PostedLocation next, ByteBuffer to) {
        Varints.put(to, next == null ? 0 : next.length());
        if (next != null) {
            Varints.putSigned(to, (long) next.logId() - logId);
            Varints.putSigned(to, Location.segment(next.location()) - segment);
            Varints.putSigned(to, (long) Location.offset(next.location()) - offset);
            logId = next.logId();
            segment = Location.segment(next.location());
            offset = Location.offset(next.location());
        }
    }
}
