package io.ridgeline.engine.request;

/// Tells the system's streams and events from those of clients.
///
/// | kind | stream | type | appended by | seen by |
/// | --- | --- | --- | --- | --- |
/// | application event | not reserved | not reserved | clients | readers and groups |
/// | [metadata][MetadataStreams] | `$$NAME` | `$metadata` | clients | readers |
/// | placeholder | that of the hidden event | `$skipped` | nobody | readers |
/// | notice of an erasure | `$erased/NAME` | `$erasure` | nodes | those that ask for it |
/// | trims, and the records of nodes | reserved | reserved | nodes | nodes |
public final class SystemNames {
    private SystemNames() {}

    /// {@return whether a stream, type, key or prefix is reserved for the system}
    public static boolean isReserved(String name) {
        return name.startsWith("$");
    }

    /// {@return whether events of a type are system events} Metadata and placeholders are, too.
    public static boolean isSystemEvent(String type) {
        return isReserved(type);
    }

    /// {@return whether clients can append to a stream} That includes the metadata of their
    /// streams.
    public static boolean isClientStream(String stream) {
        return !isReserved(MetadataStreams.subjectOf(stream));
    }
}
