package io.ridgeline.api.forms;

import com.google.protobuf.ByteString;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/// Converts ids from text, as people and tools write it, and from and to the 16 bytes of the API.
/// The JDK would also accept `1-1-1-1-1`.
public final class Ids {
    /// The size of an id in a message.
    public static final int BYTES = 16;

    private static final Pattern DIGITS =
            Pattern.compile("(?i)[0-9a-f]{32}|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final String URN = "urn:uuid:";

    private Ids() {}

    /// {@return the UUID; empty if the text is not one} It may lack its hyphens, be in braces, or
    /// be a URN.
    public static Optional<UUID> parse(String text) {
        String id = text.strip();
        if (id.startsWith("{") && id.endsWith("}")) {
            id = id.substring(1, id.length() - 1);
        } else if (id.regionMatches(true, 0, URN, 0, URN.length())) {
            id = id.substring(URN.length());
        }
        if (!DIGITS.matcher(id).matches()) {
            return Optional.empty();
        }
        String hex = id.replace("-", "");
        return Optional.of(
                new UUID(
                        HexFormat.fromHexDigitsToLong(hex, 0, 16),
                        HexFormat.fromHexDigitsToLong(hex, 16, 32)));
    }

    /// {@return the 16 bytes of an id}
    public static ByteString encode(UUID id) {
        return ByteString.copyFrom(
                ByteBuffer.allocate(BYTES)
                        .putLong(id.getMostSignificantBits())
                        .putLong(id.getLeastSignificantBits())
                        .array());
    }

    /// {@return the id in 16 bytes}
    public static UUID decode(ByteString bytes) {
        ByteBuffer id = bytes.asReadOnlyByteBuffer();
        return new UUID(id.getLong(), id.getLong());
    }
}
