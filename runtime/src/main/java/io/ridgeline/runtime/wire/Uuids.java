package io.ridgeline.runtime.wire;

import io.ridgeline.api.forms.Ids;
import io.ridgeline.runtime.refusal.RefusedException;
import java.nio.ByteBuffer;
import java.util.UUID;

/// Parses the ids in requests.
public final class Uuids {
    /// An error travels in a header, whose size is limited.
    private static final int QUOTED_MAX = 64;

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

    /// {@return the UUID in a text}
    ///
    /// @throws RefusedException unless it has one of the forms of [Ids#parse]
    public static UUID parse(String field, String text) {
        return Ids.parse(text)
                .orElseThrow(() ->
                        RefusedException.invalid(
                                field,
                                text.length() > QUOTED_MAX
                                        ? "has " + text.length() + " characters, expected a UUID"
                                        : "\"" + text + "\" is not a UUID"));
    }
}
