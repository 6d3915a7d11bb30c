package io.ridgeline.runtime.wire;

import com.google.protobuf.ByteString;
import io.ridgeline.runtime.refusal.RefusedException;
import java.nio.ByteBuffer;
import java.util.UUID;

/// Converts the UUIDs in messages.
public final class Uuids {
    private Uuids() {}

    /// {@return the UUID in a field}
    ///
    /// @throws RefusedException unless it has 16 bytes
    public static UUID parse(String field, ByteBuffer bytes) {
        if (bytes.remaining() != 2 * Long.BYTES) {
            throw RefusedException.invalid(
                    field, "has " + bytes.remaining() + " bytes, expected 16");
        }
        return new UUID(bytes.getLong(), bytes.getLong());
    }

    /// {@return the 16 bytes of a UUID}
    public static ByteString encode(UUID id) {
        return ByteString.copyFrom(
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(id.getMostSignificantBits())
                        .putLong(id.getLeastSignificantBits())
                        .flip());
    }
}
