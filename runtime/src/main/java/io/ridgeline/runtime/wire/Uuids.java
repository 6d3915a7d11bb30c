package io.ridgeline.runtime.wire;

import io.ridgeline.api.forms.Ids;
import io.ridgeline.runtime.refusal.RefusedException;
import java.nio.ByteBuffer;
import java.util.UUID;

/// Parses the ids in requests.
public final class Uuids {
    private Uuids() {}

    /// {@return the UUID in a field}
    ///
    /// @throws RefusedException unless it has 16 bytes
    public static UUID parse(String field, ByteBuffer bytes) {
        if (bytes.remaining() != Ids.BYTES) {
            throw RefusedException.invalid(
                    field, "has " + bytes.remaining() + " bytes, expected 16");
        }
        return new UUID(bytes.getLong(), bytes.getLong());
    }
}
