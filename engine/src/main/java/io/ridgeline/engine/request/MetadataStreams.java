package io.ridgeline.engine.request;

/// The names of the streams that hold the metadata of other streams. They are ordinary streams, but
/// share the default partition key, the access rights and the tombstone of the stream that they
/// describe.
public final class MetadataStreams {
    /// The type of their events.
    public static final String TYPE = "$metadata";

    private static final String PREFIX = "$$";

    private MetadataStreams() {}

    /// {@return whether a name is that of the metadata of a client's stream}
    public static boolean isMetadata(String name) {
        return name.startsWith(PREFIX)
                && name.length() > PREFIX.length()
                && name.charAt(PREFIX.length()) != '$';
    }

    /// {@return the stream with the metadata of a stream}
    public static String of(String subject) {
        return PREFIX + subject;
    }

    /// {@return the stream that a metadata stream describes; any other name as it is}
    public static String subjectOf(String name) {
        return isMetadata(name) ? name.substring(PREFIX.length()) : name;
    }
}
