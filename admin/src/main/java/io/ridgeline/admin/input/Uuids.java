package io.ridgeline.admin.input;

import java.util.HexFormat;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/// Parses UUIDs as people and tools write them. The JDK also accepts `1-1-1-1-1`.
public final class Uuids {
    private static final Pattern DIGITS =
            Pattern.compile("(?i)[0-9a-f]{32}|[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}");
    private static final String URN = "urn:uuid:";

    private Uuids() {}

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
}
