package io.ridgeline.runtime.erasure;

import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.api.v1.EventKeys;
import io.ridgeline.engine.request.MetadataStreams;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.engine.request.TimerStreams;
import io.ridgeline.engine.timer.TimerIndex;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.wire.Uuids;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.Selection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The events that a request wants erased. Unlike a read, it also finds trimmed and skipped events.
///
/// @param keys the partition keys to search; null for all
/// @param isWanted tests an event of a candidate, whether or not it is erased already
record Selector(@Nullable Set<String> keys, BiPredicate<Transaction, Events> isWanted, Scan scan) {

    /// Finds candidates with an index.
    interface Scan {
        /// Passes on entries with events, each once, until the receiver returns false.
        void run(LogView log, Predicate<Entry> receiver);
    }

    /// @throws RefusedException if the request is invalid, or reaches beyond the caller's streams
    static Selector of(EraseRequest request, CallAccess caller) {
        return of(request, caller, false);
    }

    /// {@return the records that set the timers of the request's stream or key, or with its tag or
    /// ids}
    static Selector ofTimers(EraseRequest request, CallAccess caller) {
        return of(request, caller, true);
    }

    /// {@return everything that shows that the stream, key or event of a valid request has existed,
    /// even if it is erased; null for other selections} Erased events lose their tags, so a used
    /// tag can look unknown.
    static @Nullable Selector ofTraces(EraseRequest request) {
        String key = request.getPartitionKey().isEmpty() ? null : request.getPartitionKey();
        return switch (request.getSelectionCase()) {
            case STREAM -> {
                String stream = request.getStream();
                yield inStreams(
                        Stream.of(stream, MetadataStreams.of(stream), NoticeStreams.of(stream))
                                .map(name -> new StreamKey(key == null ? stream : key, name))
                                .collect(Collectors.toSet()),
                        _ -> true);
            }
            case KEY -> ofQuery(request.getKey(), Query.ALL, _ -> true);
            case EVENT_ID ->
                    ofEvent(
                            key,
                            Uuids.parse("event_id", request.getEventId().asReadOnlyByteBuffer()),
                            _ -> true);
            case TAG, EVENTS, SELECTION_NOT_SET -> null;
        };
    }

    private static Selector of(EraseRequest request, CallAccess caller, boolean wantsTimers) {
        Predicate<Events> isOfKind =
                wantsTimers
                        ? event -> event.type().equals(TimerStreams.SET)
                        : event -> SystemNames.isClientStream(event.stream());
        List<String> types = wantsTimers ? List.of(TimerStreams.SET) : List.of();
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
                StreamKey selected = new StreamKey(key == null ? stream : key, stream);
                yield wantsTimers
                        ? ofQuery(selected.partitionKey(), TimerIndex.ofStream(stream), isOfKind)
                        : ofStream(selected);
            }
            case KEY -> {
                Require.valid(key == null, "partition_key", "cannot be combined with key");
                yield ofQuery(name("key", request.getKey()), query(types, List.of()), isOfKind);
            }
            case TAG -> ofQuery(key, query(types, List.of(tag(request.getTag()))), isOfKind);
            case EVENT_ID ->
                    ofEvent(
                            key,
                            Uuids.parse("event_id", request.getEventId().asReadOnlyByteBuffer()),
                            isOfKind);
            case EVENTS -> {
                Require.valid(key == null, "partition_key", "cannot be combined with events");
                yield ofEvents(request.getEvents(), isOfKind);
            }
            case SELECTION_NOT_SET ->
                    throw RefusedException.invalid(
                            "selection", "is missing; name a stream, a key, a tag or an event");
        };
    }

    private static String name(String field, String name) {
        if (name.isEmpty()) {
            throw RefusedException.invalid(field, "is empty");
        } else if (SystemNames.isReserved(name)) {
            throw RefusedException.invalid(
                    field, "begins with $, which is reserved for the system");
        }
        return name;
    }

    private static Tag tag(io.ridgeline.api.v1.Tag tag) {
        return new Tag(name("tag.key", tag.getKey()), tag.getValue());
    }

    private static Query query(List<String> types, List<Tag> tags) {
        return new Query(List.of(new Query.Item(types, tags)));
    }

    /// {@return some events of streams that share no transaction}
    static Selector inStreams(Set<StreamKey> streams, Predicate<Events> isWanted) {
        return new Selector(
                streams.stream().map(StreamKey::partitionKey).collect(Collectors.toSet()),
                (transaction, event) ->
                        streams.contains(transaction.streams().get(event.streamPlace()))
                                && isWanted.test(event),
                (log, receiver) -> {
                    boolean _ =
                            streams.stream()
                                    .filter(each -> log.hasKey(each.partitionKey()))
                                    .allMatch(each -> log.scan(each, receiver));
                });
    }

    private static Selector ofStream(StreamKey stream) {
        StreamKey metadata =
                new StreamKey(stream.partitionKey(), MetadataStreams.of(stream.stream()));
        return new Selector(
                Set.of(stream.partitionKey()),
                (_, event) -> MetadataStreams.subjectOf(event.stream()).equals(stream.stream()),
                (log, receiver) -> {
                    if (log.scan(stream, receiver)) {
                        log.scan(
                                metadata,
                                entry ->
                                        entry.transaction().streams().contains(stream)
                                                || receiver.test(entry));
                    }
                });
    }

    private static Selector ofQuery(@Nullable String key, Query query, Predicate<Events> isOfKind) {
        return new Selector(
                key == null ? null : Set.of(key),
                (_, event) -> isOfKind.test(event) && query.matches(event),
                key == null
                        ? inAllKeys(new Selection(List.of(), query))
                        : inOneKey(new Search(key, query, -1)));
    }

    private static Scan inOneKey(Search search) {
        return (log, receiver) -> {
            Search.Page page = log.confirmed().search(search, LogView.PAGE_BYTES);
            while (page.candidates().stream().allMatch(receiver) && !page.isLast()) {
                page =
                        log.confirmed()
                                .search(search.after(page.lastSequence()), LogView.PAGE_BYTES);
            }
        };
    }

    private static Scan inAllKeys(Selection selection) {
        return (log, receiver) -> {
            for (long next = 0; ; ) {
                List<Entry> page =
                        log.confirmed()
                                .select(selection, next, Direction.FORWARD, LogView.PAGE_BYTES);
                if (page.isEmpty() || !page.stream().allMatch(receiver)) {
                    return;
                }
                next = page.getLast().transaction().lastSequence() + 1;
            }
        };
    }

    private static Selector ofEvent(@Nullable String key, UUID id, Predicate<Events> isOfKind) {
        return new Selector(
                key == null ? null : Set.of(key),
                (_, event) -> isOfKind.test(event) && event.id().equals(id),
                (log, receiver) -> {
                    boolean _ =
                            (key == null ? log.confirmed().keysOfEvent(id) : List.of(key))
                                    .stream()
                                            .allMatch(each ->
                                                    lookUp(log, each, Set.of(id), receiver));
                });
    }

    private static Selector ofEvents(EventKeys events, Predicate<Events> isOfKind) {
        Require.atMost("events", "count", events.getKeysCount(), Erasure.EVENTS_MAX);
        Map<String, Set<UUID>> ids = new HashMap<>();
        for (EventKeys.Key each : events.getKeysList()) {
            ids.computeIfAbsent(
                            name("events.partition_key", each.getPartitionKey()),
                            _ -> new HashSet<>())
                    .add(Uuids.parse("event_id", each.getId().asReadOnlyByteBuffer()));
        }
        return new Selector(
                ids.keySet(),
                (transaction, event) ->
                        isOfKind.test(event)
                                && ids.getOrDefault(transaction.partitionKey(), Set.of())
                                        .contains(event.id()),
                (log, receiver) -> {
                    boolean _ =
                            ids.entrySet().stream()
                                    .filter(each -> log.hasKey(each.getKey()))
                                    .allMatch(each ->
                                            lookUp(log, each.getKey(), each.getValue(), receiver));
                });
    }

    /// {@return whether the receiver has taken all entries with the ids}
    private static boolean lookUp(
            LogView log, String key, Set<UUID> ids, Predicate<Entry> receiver) {
        Set<Long> passed = new HashSet<>();
        for (UUID id : ids) {
            Entry entry = log.confirmed().event(key, id).map(EventLocation::entry).orElse(null);
            if (entry != null && passed.add(entry.index()) && !receiver.test(entry)) {
                return false;
            }
        }
        return true;
    }

    /// {@return the logs that can have selected events}
    List<LogView> among(List<LogView> logs) {
        return logs.stream()
                .filter(log -> keys == null || keys.stream().anyMatch(log::hasKey))
                .toList();
    }

    /// {@return whether some logs have a selected event}
    boolean findsAny(List<LogView> logs) {
        AtomicBoolean isFound = new AtomicBoolean();
        for (LogView log : among(logs)) {
            if (!isFound.get()) {
                search(log, (_, _) -> !isFound.compareAndSet(false, true));
            }
        }
        return isFound.get();
    }

    /// Passes on the selected events of a log until the receiver returns false.
    ///
    /// @throws RefusedException if the log was deleted meanwhile, so that some may be missing
    void search(LogView log, BiPredicate<Transaction, Events> receiver) {
        scan.run(
                log,
                entry -> {
                    Transaction transaction = entry.transaction();
                    if (keys != null && !keys.contains(transaction.partitionKey())) {
                        return true;
                    }
                    for (Events event = transaction.events(); event.next(); ) {
                        if (isWanted.test(transaction, event)
                                && !receiver.test(transaction, event)) {
                            return false;
                        }
                    }
                    return true;
                });
    }
}
