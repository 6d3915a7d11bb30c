package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.GroupCodec;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;

/// An event as a member gets it.
///
/// @param run the number of the creation or reset after which it was read
record Delivered(int run, StreamKey stream, int version, long ordinal) {
    byte[] encode() {
        ByteWriter out = new ByteWriter(48);
        out.varint(run);
        GroupCodec.stream(stream, out);
        out.varint(version);
        out.varint(ordinal);
        ByteBuffer bytes = out.finish();
        byte[] payload = new byte[bytes.remaining()];
        bytes.get(payload);
        return payload;
    }

    static Delivered decode(byte[] payload) {
        ByteReader in = new ByteReader(ByteBuffer.wrap(payload));
        return new Delivered(in.small(), GroupCodec.stream(in), in.small(), in.size());
    }
}
