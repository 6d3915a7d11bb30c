package io.ridgeline.runtime.erasure;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.engine.request.MetadataStreams;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.group.leader.ParkedErrors;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.Selection;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// The events that a request wants erased. Unlike a read, it also finds trimmed and skipped events.
///
/// @param key null for all partition keys
/// @param isWanted tests an event under that key
record Selector(@Nullable String key, Predicate<Events> isWanted, Scan scan) {
    private static final int PAGE_BYTES = 256 << 10;

    /// Finds candidates with an index.
    interface Scan {
        /// Passes on entries with events until the receiver returns false.
        void run(LogReader reader, long lastIndex, Predicate<Entry> receiver);
    }

    /// @throws RefusedException if the request is invalid, or reaches beyond the caller's streams
    static Selector of(EraseRequest request, CallAccess caller) {
        String key =
                request.getPartitionKey().isEmpty()
                        ? null
                        : name("partition_key", request.getPartitionKey());
        if (!request.hasStream()) {
            caller.requireEraserOfAllStreams();
        }
        return switch (request.getSelectionCase()) {
            case STREAM -> {
                String stream = name("stream", request.getStream());
                caller.requireStream(stream);
                yield ofStream(new StreamKey(key == null ? stream : key, stream));
            }
            case KEY -> {
                if (key != null) {
                    throw RefusedException.invalid("partition_key", "cannot be combined with key");
                }
                yield ofQuery(name("key", request.getKey()), Query.ALL);
            }
            case TAG -> ofQuery(key, query(request.getTag()));
            case EVENT_ID -> ofEvent(key, id(request.getEventId()));
            case SELECTION_NOT_SET ->
                    throw RefusedException.invalid(
                            "selection", "is missing; name a stream, a key, a tag or an event");
        };
    }

    private static String name(String field, String name) {
        if (name.isEmpty()) {
            throw RefusedException.invalid(field, "is empty");
        } else if (name.startsWith("$")) {
            throw RefusedException.invalid(
                    field, "begins with $, which is reserved for the system");
        }
        return name;
    }

    private static Query query(io.ridgeline.api.v1.Tag tag) {
        return new Query(
                List.of(
                        new Query.Item(
                                List.of(),
                                List.of(new Tag(name("tag.key", tag.getKey()), tag.getValue())))));
    }

    private static UUID id(ByteString bytes) {
        if (bytes.size() != 2 * Long.BYTES) {
            throw RefusedException.invalid(
                    "event_id", "has " + bytes.size() + " bytes instead of 16");
        }
        ByteBuffer id = bytes.asReadOnlyByteBuffer();
        return new UUID(id.getLong(), id.getLong());
    }

    /// {@return the errors with which groups have parked some streams}
    static Selector ofParkedErrors(Set<StreamKey> streams) {
        Set<ByteBuffer> names =
                streams.stream().map(ParkedErrors::nameOf).collect(Collectors.toSet());
        return new Selector(
                ParkedErrors.STREAM.partitionKey(),
                event -> names.contains(event.metadata()),
                (reader, lastIndex, receiver) ->
                        scanStream(ParkedErrors.STREAM, reader, lastIndex, receiver));
    }

    private static Selector ofStream(StreamKey stream) {
        StreamKey metadata =
                new StreamKey(stream.partitionKey(), MetadataStreams.of(stream.stream()));
        return new Selector(
                stream.partitionKey(),
                event -> MetadataStreams.subjectOf(event.stream()).equals(stream.stream()),
                (reader, lastIndex, receiver) -> {
                    if (scanStream(stream, reader, lastIndex, receiver)) {
                        scanStream(
                                metadata,
                                reader,
                                lastIndex,
                                entry ->
                                        entry.transaction().streams().contains(stream)
                                                || receiver.test(entry));
                    }
                });
    }

    /// {@return whether it has reached the end}
    private static boolean scanStream(
            StreamKey stream, LogReader reader, long lastIndex, Predicate<Entry> receiver) {
        for (long version = 0; ; ) {
            List<Entry> page =
                    reader.stream(stream, version, Direction.FORWARD, lastIndex, PAGE_BYTES);
            if (page.isEmpty() || !page.stream().allMatch(receiver)) {
                return page.isEmpty();
            }
            Transaction last = page.getLast().transaction();
            version = last.nextVersion(last.streams().indexOf(stream));
        }
    }

    private static Selector ofQuery(@Nullable String key, Query query) {
        return new Selector(
                key,
                event -> isOfClient(event.stream()) && query.matches(event),
                key == null
                        ? inAllKeys(new Selection(List.of(), query))
                        : inOneKey(new Search(key, query, -1)));
    }

    private static Scan inOneKey(Search search) {
        return (reader, lastIndex, receiver) -> {
            Search.Page page = reader.search(search, lastIndex, PAGE_BYTES);
            while (page.candidates().stream().allMatch(receiver) && !page.isLast()) {
                page = reader.search(search.after(page.lastSequence()), lastIndex, PAGE_BYTES);
            }
        };
    }

    private static Scan inAllKeys(Selection selection) {
        return (reader, lastIndex, receiver) -> {
            List<Entry> page =
                    reader.select(selection, 0, Direction.FORWARD, lastIndex, PAGE_BYTES);
            while (!page.isEmpty() && page.stream().allMatch(receiver)) {
                page =
                        reader.select(
                                selection,
                                page.getLast().transaction().lastSequence() + 1,
                                Direction.FORWARD,
                                lastIndex,
                                PAGE_BYTES);
            }
        };
    }

    private static Selector ofEvent(@Nullable String key, UUID id) {
        return new Selector(
                key,
                event -> isOfClient(event.stream()) && event.id().equals(id),
                (reader, lastIndex, receiver) ->
                        (key == null
                                        ? reader.event(id, lastIndex)
                                        : reader.event(key, id, lastIndex))
                                .map(EventLocation::entry)
                                .ifPresent(entry -> {
                                    boolean _ = receiver.test(entry);
                                }));
    }

    static boolean isOfClient(String stream) {
        return !MetadataStreams.subjectOf(stream).startsWith("$");
    }

    /// {@return whether an event is still to be erased}
    boolean matches(Transaction transaction, Events event) {
        return (key == null || key.equals(transaction.partitionKey()))
                && !event.isErased()
                && isWanted.test(event);
    }
}
