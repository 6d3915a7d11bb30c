package io.ridgeline.engine.message;

import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.MalformedDataException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// Reads the messages of a frame.
public final class FrameReader {
    private final FrameHeader header;
    private final ByteReader in;

    /// Reads the header.
    ///
    /// @param frame must not change afterwards: entries are views of it
    /// @throws MalformedDataException if it is damaged or of another major version
    public FrameReader(ByteBuffer frame) {
        in = new ByteReader(frame);
        int major = in.u8();
        if (major != FrameWriter.MAJOR) {
            throw new MalformedDataException(
                    "protocol major version " + major + ", known is " + FrameWriter.MAJOR);
        }
        header = new FrameHeader(in.u8(), in.uuid(), in.small(), in.u64());
    }

    /// {@return the header of the frame}
    public FrameHeader header() {
        return header;
    }

    /// {@return the next message of a known type, or null at the end}
    ///
    /// @throws MalformedDataException if it is damaged
    public @Nullable Message next() {
        while (in.remaining() > 0) {
            int type = in.u8();
            ByteReader body = new ByteReader(in.raw(in.u32()));
            Message message = PartitionMessageCodec.decode(type, body);
            if (message != null) {
                return message;
            }
        }
        return null;
    }

    /// {@return whether the remaining messages only serve to find a read index, apart from
    /// watermarks that travel with them} These write nothing, unless they tell of a new epoch. It
    /// skips the messages that it has looked at.
    ///
    /// @throws MalformedDataException if it is damaged
    public boolean hasOnlyReads() {
        boolean hasRead = false;
        while (in.remaining() > 0) {
            int type = in.u8();
            if (PartitionMessageCodec.isRead(type)) {
                hasRead = true;
            } else if (!PartitionMessageCodec.isWatermark(type)) {
                return false;
            }
            ByteBuffer _ = in.raw(in.u32());
        }
        return hasRead;
    }
}
