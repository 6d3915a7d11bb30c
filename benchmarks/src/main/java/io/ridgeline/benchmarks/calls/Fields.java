package io.ridgeline.benchmarks.calls;

import com.google.protobuf.ByteString;
import com.google.protobuf.CodedOutputStream;
import io.ridgeline.api.wire.ProtoReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/// Builds and reads protobuf messages by field numbers, so that all stores cost the load the same.
final class Fields {
    private static final int BUFFER_BYTES = 512;

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final CodedOutputStream out = CodedOutputStream.newInstance(bytes, BUFFER_BYTES);

    private interface Write {
        void run() throws IOException;
    }

    Fields number(int field, long value) {
        return add(() -> out.writeUInt64(field, value));
    }

    Fields text(int field, String value) {
        return add(() -> out.writeString(field, value));
    }

    Fields bytes(int field, byte[] value) {
        return add(() -> out.writeByteArray(field, value));
    }

    Fields empty(int field) {
        return add(() -> out.writeBytes(field, ByteString.EMPTY));
    }

    Fields message(int field, Fields value) {
        return bytes(field, value.build());
    }

    byte[] build() {
        add(out::flush);
        return bytes.toByteArray();
    }

    private Fields add(Write write) {
        try {
            write.run();
            return this;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// {@return the number of fields with the number 1, which is an event in all protocols}
    static int countFirst(List<byte[]> messages) {
        int count = 0;
        for (byte[] message : messages) {
            ProtoReader reader = new ProtoReader(message, 0, message.length);
            for (int field = reader.field(); field != 0; field = reader.field()) {
                count += field == 1 ? 1 : 0;
                reader.skip();
            }
        }
        return count;
    }
}
