package io.ridgeline.engine.request;

import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;

/// The names of the streams in which clients cache the state of other streams. Each shares the
/// partition key and the access rights of its subject, and is erased with it. Reads of other
/// sources leave its events out. The coordinator trims a snapshot before the next one, and before a
/// trim of its subject.
public final class SnapshotStreams {
    /// The type of their events.
    public static final String TYPE = "$snapshot";

    private static final String PREFIX = "$snapshot/";

    private SnapshotStreams() {}

    /// {@return whether a name is that of the snapshots of a client's stream}
    public static boolean contains(String name) {
        return name.startsWith(PREFIX)
                && name.length() > PREFIX.length()
                && name.charAt(PREFIX.length()) != '$';
    }

    /// {@return whether a transaction stores a snapshot, which is then its only event}
    public static boolean isIn(Transaction transaction) {
        return transaction.types().getFirst().equals(TYPE);
    }

    /// {@return the stream with the snapshots of a stream}
    public static StreamKey of(StreamKey subject) {
        return new StreamKey(subject.partitionKey(), PREFIX + subject.stream());
    }

    /// {@return the stream that some snapshots are of; any other name as it is}
    public static String subjectOf(String name) {
        return contains(name) ? name.substring(PREFIX.length()) : name;
    }
}
