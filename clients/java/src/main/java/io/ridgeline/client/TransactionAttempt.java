package io.ridgeline.client;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/// Collects the loads and decisions of one run of a transaction's body, and turns them into one
/// append for each partition key. For one thread.
final class TransactionAttempt {
    private final EventCalls client;
    private final @Nullable CommandId id;
    private final TransactionTurns turns;
    private final Thread thread = Thread.currentThread();
    private final Map<String, Append> parts = new LinkedHashMap<>();
    private final Map<Source.OneStream, Long> nextVersions = new LinkedHashMap<>();
    private final Map<Source.OneStream, KnownAggregate.Revision> revisions = new HashMap<>();
    private final Map<List<Object>, Loaded<?>> loaded = new LinkedHashMap<>();
    private final List<BooleanSupplier> areUnchanged = new ArrayList<>();
    private final boolean usesCaches;
    private final List<NewEvent> events = new ArrayList<>();

    /// By stream and name. The last change of a timer counts.
    private final Map<List<Object>, NewTimer> timers = new LinkedHashMap<>();

    private AddedMetadata metadata;
    private Source.@Nullable OneStream firstLoad;
    private boolean isOpen = true;

    /// @param isRepeat whether the events were stored before
    record Committed(List<RecordedEvent> events, boolean isRepeat) {}

    private record NewEvent(
            Source.OneStream stream, EventData data, RecordedEvent unsent, AddedMetadata own) {}

    private record NewTimer(Source.OneStream stream, TimerChange change, AddedMetadata own) {}

    /// An aggregate, with the state after the first events of this attempt.
    private final class Loaded<S> {
        final Aggregates<S> aggregates;
        final Source.OneStream source;
        final KnownAggregate<S> seen;
        final boolean isFromCache;
        S state;
        int appliedEvents;

        Loaded(Aggregates<S> aggregates, Source.OneStream source) {
            this.aggregates = aggregates;
            this.source = source;
            KnownAggregate<S> cached = usesCaches ? aggregates.states().cached(source) : null;
            isFromCache = cached != null;
            seen = cached != null ? cached : aggregates.states().load(source);
            state = seen.state();
        }

        boolean isLatest() {
            return aggregates.states().latest(source, seen).hasSameEvents(seen);
        }

        S state() {
            Source.OneStream stream = source.withEffectiveKey();
            for (; appliedEvents < events.size(); appliedEvents++) {
                NewEvent event = events.get(appliedEvents);
                if (event.stream.equals(stream)) {
                    state = aggregates.evolve().apply(state, event.unsent);
                }
            }
            return state;
        }

        void cache(List<RecordedEvent> stored) {
            Source.OneStream stream = source.withEffectiveKey();
            List<RecordedEvent> own =
                    stored.stream()
                            .filter(event -> event.stream().equals(stream.stream()))
                            .filter(event -> event.partitionKey().equals(stream.partitionKey()))
                            .toList();
            if (!own.isEmpty() && own.get(0).version() == seen.version() + 1) {
                S after = seen.state();
                for (RecordedEvent event : own) {
                    after = aggregates.evolve().apply(after, event);
                }
                aggregates.states().appended(source, seen, after, own);
            }
        }
    }

    /// @param metadata that of the provider and the cause
    /// @param usesCaches whether cached states are taken without a check
    TransactionAttempt(
            EventCalls client,
            @Nullable CommandId id,
            TransactionTurns turns,
            AddedMetadata metadata,
            boolean usesCaches) {
        this.usesCaches = usesCaches;
        this.id = id;
        this.client = client;
        this.turns = turns;
        this.metadata = metadata;
    }

    <S> S execute(
            Aggregates<S> aggregates,
            Source.OneStream source,
            Function<S, EventsAndTimers> decide) {
        requireUsable(aggregates.client());
        if (aggregates.options().id() != null) {
            throw new IllegalArgumentException(
                    "aggregates with a command id cannot join a transaction; give the id to the transaction");
        }
        Loaded<S> aggregate = load(aggregates, source);
        Source.OneStream stream = source.withEffectiveKey();
        EventsAndTimers decided = decide.apply(aggregate.state());
        // Nothing is added unless all events can be applied.
        S state = aggregate.state();
        AddedMetadata own = aggregates.options().metadata();
        long version = nextVersions.getOrDefault(stream, 0L);
        List<NewEvent> added = new ArrayList<>();
        IntFunction<UUID> ids = ids();
        for (EventData decidedEvent : decided.events()) {
            EventData event =
                    ids == null
                            ? decidedEvent
                            : decidedEvent.withId(ids.apply(events.size() + added.size()));
            EventData timed =
                    AppendedEvents.timed(
                            event.adding(own.orElse(metadata)), client.connection().now());
            RecordedEvent unsent = AppendedEvents.unsent(stream, timed, version++);
            state = aggregates.evolve().apply(state, unsent);
            added.add(new NewEvent(stream, timed, unsent, own));
        }
        events.addAll(added);
        nextVersions.put(stream, version);
        aggregate.state = state;
        aggregate.appliedEvents = events.size();
        for (TimerChange timer : decided.timers()) {
            timers.put(List.of(stream, timer.name()), new NewTimer(stream, timer, own));
        }
        return state;
    }

    @SuppressWarnings("unchecked") // Each is stored under its own kind of state.
    private <S> Loaded<S> load(Aggregates<S> aggregates, Source.OneStream source) {
        Source.OneStream stream = source.withEffectiveKey();
        List<Object> name = List.of(aggregates.states(), stream);
        Loaded<S> known = (Loaded<S>) loaded.get(name);
        if (known != null) {
            return known;
        }
        Append part = partOf(stream.partitionKey(), stream.stream());
        turns.take(aggregates.turns(), source);
        Loaded<S> aggregate = new Loaded<>(aggregates, source);
        KnownAggregate<S> seen = aggregate.seen;
        loaded.put(name, aggregate);
        areUnchanged.add(aggregate::isLatest);
        if (nextVersions.putIfAbsent(stream, seen.version() + 1) == null) {
            revisions.put(stream, seen.revision());
            part.stream(stream.stream()).expect(Expect.version(seen.version()));
        }
        return aggregate;
    }

    <S> S load(Decisions<S> decisions, Query query) {
        QueryStates<S> states = decisions.states();
        requireUsable(states.client());
        Append part = partOf(states.partitionKey(), states.partitionKey());
        decisions.check(query, "");
        QueryStates.Seen<S> seen = states.load(query, true);
        areUnchanged.add(() -> states.catchUp(query, seen, true).matches() == seen.matches());
        part.expectNone(query, seen.position());
        S state = seen.state();
        for (NewEvent event : events) {
            if (event.stream.partitionKey().equals(states.partitionKey())
                    && query.matches(event.data.type(), event.data.tags())) {
                state = states.evolve().apply(state, event.unsent);
            }
        }
        return state;
    }

    private Append partOf(String partitionKey, String stream) {
        if (firstLoad == null) {
            firstLoad = new Source.OneStream(stream, partitionKey);
        }
        return parts.computeIfAbsent(partitionKey, key -> client.append(stream).partitionKey(key));
    }

    void addMetadata(Map<String, String> fields) {
        requireUsable(client);
        metadata =
                AddedMetadata.of(fields, Set.of()).orElse(metadata).orElse(Correlation.current());
    }

    private void requireUsable(EventCalls owner) {
        if (Thread.currentThread() != thread || !isOpen) {
            throw new IllegalStateException(
                    "a transaction can be used only in its body, and on the thread of the body");
        } else if (owner != client) {
            throw new IllegalArgumentException(
                    "the aggregates or decisions belong to another client than the transaction");
        }
    }

    void close() {
        isOpen = false;
    }

    /// {@return the ids of the events by their places; null without a command id or a load}
    @Nullable IntFunction<UUID> ids() {
        return id == null || firstLoad == null ? null : id.ofTransaction(firstLoad);
    }

    /// {@return the streams that the body has loaded, with their effective keys}
    Set<Source.OneStream> streams() {
        return nextVersions.keySet();
    }

    /// {@return the key of the first event, or else of the first timer; null if there is neither}
    @Nullable String firstKey() {
        if (!events.isEmpty()) {
            return events.get(0).stream.partitionKey();
        }
        return timers.isEmpty() ? null : timers.values().iterator().next().stream.partitionKey();
    }

    /// {@return whether all loaded states were the latest at one moment}
    boolean isConsistent() {
        return (areUnchanged.size() < 2
                        && loaded.values().stream().noneMatch(each -> each.isFromCache))
                || areUnchanged.stream().allMatch(BooleanSupplier::getAsBoolean);
    }

    /// {@return whether all states that came from a cache are still the latest}
    boolean areCachedStatesLatest() {
        return loaded.values().stream().allMatch(each -> !each.isFromCache || each.isLatest());
    }

    /// {@return whether a state from a cache is outdated in a way that the commit might not notice}
    /// Nodes check for erasures, trims and skips only in the stream of a key's first event, and
    /// only for the state that was loaded first.
    boolean hasOutdatedState() {
        Map<String, Source.OneStream> checked = new HashMap<>();
        events.forEach(event -> checked.putIfAbsent(event.stream.partitionKey(), event.stream));
        for (Loaded<?> each : loaded.values()) {
            Source.OneStream stream = each.source.withEffectiveKey();
            boolean isChecked = checked.remove(stream.partitionKey(), stream);
            if (each.isFromCache && !isChecked && !each.isLatest()) {
                return true;
            }
        }
        return false;
    }

    /// Sends the events and timers. Call it once.
    Committed commit() {
        IntFunction<UUID> ids = ids();
        List<UUID> order = new ArrayList<>();
        Set<String> keys = new HashSet<>();
        for (NewEvent event : events) {
            order.add(event.data.id());
            Append append =
                    appendTo(event.stream).event(event.data.adding(event.own.orElse(metadata)));
            if (keys.add(event.stream.partitionKey())) {
                // Nodes check this only for the stream of a key's first event.
                append.expectRevision(Objects.requireNonNull(revisions.get(event.stream)));
            }
        }
        int place = 0;
        for (NewTimer timer : timers.values()) {
            // Beside events, the ids of timers follow from the first one.
            TimerChange change =
                    ids == null || !events.isEmpty()
                            ? timer.change
                            : timer.change.withId(ids.apply(place++));
            appendTo(timer.stream).timer(change, timer.own.orElse(metadata));
        }
        // A load that has failed leaves a part without a condition.
        Append[] all = parts.values().stream().filter(Append::hasContent).toArray(Append[]::new);
        List<AppendResult> results =
                all.length == 1 ? List.of(all[0].send()) : client.appendAcross(all).send().parts();
        Map<UUID, RecordedEvent> byId = new LinkedHashMap<>();
        results.forEach(
                result -> AppendedEvents.of(result).forEach(event -> byId.put(event.id(), event)));
        List<RecordedEvent> stored =
                order.stream().filter(byId::containsKey).map(byId::get).toList();
        boolean isRepeat = results.stream().anyMatch(AppendResult::isDuplicate);
        if (!isRepeat) {
            loaded.values().forEach(aggregate -> aggregate.cache(stored));
        }
        return new Committed(stored, isRepeat);
    }

    private Append appendTo(Source.OneStream stream) {
        return partOf(stream.partitionKey(), stream.stream()).stream(stream.stream());
    }
}
