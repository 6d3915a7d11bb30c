package io.ridgeline.runtime.access;

/// The streams that nodes keep for themselves in the partitions of clients. Clients can neither
/// append to them nor see their events.
public final class InternalStreams {
    /// The stream of the schema registry, and its partition key.
    public static final String SCHEMAS = "$schemas";

    private InternalStreams() {}
}
