package io.ridgeline.engine.request;

/// Tells the system's streams and events from those of clients.
///
/// | kind | stream | type | appended by | seen by |
/// | --- | --- | --- | --- | --- |
/// | application event | not reserved | not reserved | clients | readers and groups |
/// | [metadata][MetadataStreams] | `$$NAME` | `$metadata` | clients | readers |
/// | [snapshot][SnapshotStreams] | `$snapshot/NAME` | `$snapshot` | clients | readers of that stream |
/// | [record of a timer][TimerStreams] | `$timer/NAME/TIMER` | `$timer…` | clients and nodes | nodes |
/// | placeholder | that of the hidden event | `$skipped` | nobody | readers |
/// | notice of an erasure | `$erased/NAME` | `$erasure` | nodes | those that ask for it |
/// | trims, and the records of nodes | reserved | reserved | nodes | nodes |
public final class SystemNames {
    private SystemNames() {}

    /// {@return whether a stream, type, key or prefix is reserved for the system}
    public static boolean isReserved(String name) {
        return !name.isEmpty() && name.charAt(0) == '$';
    }

    /// {@return whether events of a type are system events} Metadata and placeholders are, too.
    public static boolean isSystemEvent(String type) {
        return isReserved(type);
    }

    /// {@return the stream that some metadata, snapshots or timers belong to; any other name as it
    /// is} It gives them their default partition key and their access rights.
    public static String subjectOf(String stream) {
        return isReserved(stream)
                ? MetadataStreams.subjectOf(
                        SnapshotStreams.subjectOf(TimerStreams.subjectOf(stream)))
                : stream;
    }

    /// {@return whether clients append their own events to a stream} That includes the metadata of
    /// their streams, but not the snapshots, which are derived from these events.
    public static boolean isClientStream(String stream) {
        return !isReserved(MetadataStreams.subjectOf(stream));
    }
}
