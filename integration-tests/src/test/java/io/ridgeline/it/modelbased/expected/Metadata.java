package io.ridgeline.it.modelbased.expected;

/// The settings in the metadata of a stream.
///
/// @param truncateBefore the first version to keep
public record Metadata(Limits limits, long truncateBefore) {
    public static final Metadata NONE = new Metadata(Limits.NONE, 0);

    /// The settings of a request that may delete more than before.
    public enum Enforced {
        NOTHING,
        /// Clients of KurrentDB copy the settings that they do not change.
        CHANGES,
        ALL;

        boolean covers(long previous, long value) {
            return this == ALL || (this == CHANGES && value != previous);
        }
    }

    /// {@return the settings as JSON, together with a field of the application}
    public String json(String secret) {
        return "{%s%s%s\"secret\":\"%s\"}"
                .formatted(
                        field("$maxCount", limits.maxCount()),
                        field("$maxAge", limits.maxAgeSeconds()),
                        field("$tb", truncateBefore),
                        secret);
    }

    private static String field(String name, long value) {
        return value == 0 ? "" : "\"" + name + "\":" + value + ",";
    }
}
