package io.ridgeline.spi.event;

import io.ridgeline.spi.codec.MalformedDataException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Locale;
import java.util.UUID;

/// A request to delete the oldest events of a stream.
///
/// In the log, a trim is a transaction with one event in the stream's [trim stream][#streamOf],
/// which readers never see. Its metadata is the request, as two u64. Its data is the result, as one
/// u64: the stream's *first version*, below which all events are deleted. The coordinator assigns
/// it. It never falls, so only the last trim of a stream counts.
///
/// A *tombstone* is a trim whose first version is [#DELETED]. Nothing is written to its stream
/// afterwards.
///
/// Readers lose the events at once. The [Kind] of a trim decides when their space may be freed.
///
/// @param stream the stream to trim
/// @param lastVersion the last version to delete, from 0; may be beyond the end
/// @param keepLast the number of the newest events to keep in any case, from 0; −1 for a tombstone
public record Trim(StreamKey stream, long lastVersion, long keepLast) {
    /// The type of the event.
    public static final String TYPE = "$trim";

    /// The first version of a stream with a tombstone.
    public static final long DELETED = Long.MAX_VALUE;

    static final int REQUEST_BYTES = 2 * Long.BYTES;

    private static final String STREAM_PREFIX = TYPE + "/";

    /// The effect of a trim on the content of its events. All but [#PLAIN] are marked with a tag.
    public enum Kind {
        /// Frees all events below the first version.
        PLAIN,
        /// Frees nothing. Consumer groups that are older than the trim still get its events.
        HELD,
        /// Like [#HELD], but its release does not wait for any group.
        FORCED,
        /// Frees the events up to its own last version, also after a tombstone.
        RELEASE;

        /// {@return the tag of such a trim, by which the indexes find it}
        public Tag tag() {
            return new Tag(TYPE, name().toLowerCase(Locale.ROOT));
        }

        /// {@return whether the content of the events must stay until a [#RELEASE]}
        public boolean holds() {
            return this == HELD || this == FORCED;
        }
    }

    /// {@return a request to delete all events of a stream, and to close it for good}
    public static Trim tombstone(StreamKey stream) {
        return new Trim(stream, Long.MAX_VALUE, -1);
    }

    /// {@return whether this is a [#tombstone]}
    public boolean isTombstone() {
        return keepLast < 0;
    }

    /// {@return the stream that records the trims of a stream}
    public static StreamKey streamOf(StreamKey trimmed) {
        return new StreamKey(trimmed.partitionKey(), STREAM_PREFIX + trimmed.stream());
    }

    /// {@return the request in a transaction}
    ///
    /// @throws MalformedDataException if the transaction is not a valid trim
    public static Trim of(Transaction transaction) {
        Events event = event(transaction);
        ByteBuffer request = event.metadata();
        return new Trim(
                new StreamKey(
                        transaction.partitionKey(),
                        event.stream().substring(STREAM_PREFIX.length())),
                request.getLong(),
                request.getLong());
    }

    /// {@return the first version that remains after the trim in a transaction}
    ///
    /// @throws MalformedDataException if the transaction is not a valid trim
    public static long firstVersion(Transaction transaction) {
        return event(transaction).data().getLong();
    }

    /// {@return the kind of the trim in a transaction}
    ///
    /// @throws MalformedDataException if the transaction is not a valid trim
    public static Kind kindOf(Transaction transaction) {
        List<Tag> tags = event(transaction).tags();
        for (Kind kind : Kind.values()) {
            if (!tags.isEmpty() && tags.contains(kind.tag())) {
                return kind;
            }
        }
        return Kind.PLAIN;
    }

    /// {@return the version below which the trim in a transaction lets a storage purge events}
    ///
    /// @throws MalformedDataException if the transaction is not a valid trim
    public static long freedEnd(Transaction transaction) {
        return switch (kindOf(transaction)) {
            case PLAIN -> firstVersion(transaction);
            case HELD, FORCED -> 0;
            case RELEASE ->
                    Math.min(firstVersion(transaction) - 1, of(transaction).lastVersion()) + 1;
        };
    }

    /// Sets the result of a trim, before an entry is created from its transaction.
    public static void assign(Transaction transaction, long firstVersion) {
        transaction.payload().putLong(event(transaction).dataPosition(), firstVersion);
    }

    private static Events event(Transaction transaction) {
        Events event = transaction.events();
        if (!transaction.isTrim()
                || transaction.eventCount() != 1
                || !event.next()
                || !event.stream().startsWith(STREAM_PREFIX)
                || (Erasure.isIn(transaction)
                        ? event.metadataLength() < REQUEST_BYTES
                        : event.metadataLength() != REQUEST_BYTES)
                || event.dataLength() != Long.BYTES) {
            throw new MalformedDataException("the transaction is not a valid trim");
        }
        return event;
    }

    /// {@return a transaction with this request} It deletes nothing until [#assign] is called.
    ///
    /// @param id the idempotency key
    /// @param createdMicros the time of the request, in microseconds since 1970
    public Transaction toTransaction(UUID id, long createdMicros) {
        return toTransaction(Kind.PLAIN, id, createdMicros);
    }

    /// {@return the same for a trim of any kind}
    public Transaction toTransaction(Kind kind, UUID id, long createdMicros) {
        return toTransaction(kind, id, createdMicros, ByteBuffer.allocate(0));
    }

    /// @param rest follows the request in the metadata
    Transaction toTransaction(Kind kind, UUID id, long createdMicros, ByteBuffer rest) {
        ByteBuffer request =
                ByteBuffer.allocate(REQUEST_BYTES + rest.remaining())
                        .putLong(lastVersion)
                        .putLong(keepLast)
                        .put(rest)
                        .flip();
        return Transaction.of(
                stream.partitionKey(),
                List.of(
                        new NewEvent(
                                id,
                                streamOf(stream).stream(),
                                TYPE,
                                "",
                                createdMicros,
                                0,
                                kind == Kind.PLAIN ? List.of() : List.of(kind.tag()),
                                request,
                                ByteBuffer.allocate(Long.BYTES))));
    }
}
