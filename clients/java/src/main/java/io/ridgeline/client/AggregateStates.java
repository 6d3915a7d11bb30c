package io.ridgeline.client;

import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.client.KnownAggregate.LastEvent;
import io.ridgeline.client.KnownAggregate.Revision;
import io.ridgeline.client.internal.TypedFold;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/// Builds the states of streams from the cache, from snapshots and from events. A state is
/// continued only while the stream still has its last event, and the same [Revision]. Thread-safe,
/// with one thread at a time for each stream. Its methods block.
final class AggregateStates<S> {
    private final EventCalls client;
    private final S initial;
    private final BiFunction<S, RecordedEvent, S> evolve;
    private final MissingEvents<S> missing;
    private final AggregateCache<S> cache;
    private final @Nullable AggregateSnapshots<S> snapshots;

    AggregateStates(
            EventCalls client,
            S initial,
            BiFunction<S, RecordedEvent, S> evolve,
            MissingEvents<S> missing,
            int cacheSize,
            @Nullable AggregateSnapshots<S> snapshots) {
        this.client = client;
        this.initial = initial;
        this.evolve = evolve;
        this.missing = missing;
        this.cache = new AggregateCache<>(cacheSize, client.connection()::restarts);
        this.snapshots = snapshots;
    }

    void clearCache() {
        cache.clear();
    }

    /// {@return the state after all acknowledged events}
    KnownAggregate<S> load(Source.OneStream source) {
        KnownAggregate<S> cached = cache.get(source);
        if (cached != null) {
            return latest(source, cached);
        }
        return snapshots == null ? loadWhole(source) : loadFromSnapshot(source, snapshots);
    }

    /// {@return the state after the events up to a version that were committed up to a time}
    Aggregate<S> asOf(Source.OneStream source, long lastVersion, Instant time) {
        StreamHistory history =
                missing.restrict(new StreamHistory(client, source))
                        .before(lastVersion == Long.MAX_VALUE ? lastVersion : lastVersion + 1)
                        .until(event -> event.commitTime().orElse(Instant.MIN).isAfter(time));
        S state = initial;
        while (history.hasNext()) {
            state = missing.apply(evolve, state, history.next());
        }
        return new Aggregate<>(state, history.lastVersion());
    }

    /// {@return the state in the cache, which may lack the newest events; null if it cannot be used
    /// without a read}
    @Nullable KnownAggregate<S> cached(Source.OneStream source) {
        KnownAggregate<S> cached = cache.get(source);
        return cached != null && isConfirmed(cached) ? cached : null;
    }

    /// {@return a state that may lack the newest events} The conditions of an append find that out.
    KnownAggregate<S> recent(Source.OneStream source) {
        KnownAggregate<S> cached = cache.get(source);
        if (cached != null) {
            return isConfirmed(cached) ? cached : latest(source, cached);
        }
        return snapshots == null
                ? read(source, emptyAt(Revision.NONE), false, -1)
                : loadFromSnapshot(source, snapshots);
    }

    /// {@return the state after all acknowledged events} Takes one round trip if the known state is
    /// behind.
    KnownAggregate<S> catchUp(Source.OneStream source, KnownAggregate<S> known) {
        KnownAggregate<S> read = read(source, known, true, -1);
        return read.version() > known.version() ? read : latest(source, read);
    }

    /// {@return the state after all acknowledged events} Takes one round trip if that is the known
    /// state.
    KnownAggregate<S> latest(Source.OneStream source, KnownAggregate<S> known) {
        return readUpTo(RidgelineException.await(client.bounds().ask(source)), source, known);
    }

    KnownAggregate<S> reloadAfterErasure(Source.OneStream source, long notices) {
        cache.remove(source);
        return catchUp(source, emptyAt(new Revision(0, notices, 0)));
    }

    /// Keeps the state after the events of a command.
    void appended(
            Source.OneStream source, KnownAggregate<S> seen, S state, List<RecordedEvent> events) {
        if (!isConfirmed(seen)) {
            // The append may have been repeated on a restored stream of the same length.
            cache.remove(source);
            return;
        }
        Set<String> types = seen.types();
        for (RecordedEvent event : events) {
            types = including(types, event);
        }
        RecordedEvent last = events.get(events.size() - 1);
        remember(
                source,
                seen,
                new KnownAggregate<>(
                        new Aggregate<>(state, last.version()),
                        seen.revision(),
                        LastEvent.of(last),
                        types,
                        seen.hasNewerSchema(),
                        seen.interruptions()));
    }

    private boolean isConfirmed(KnownAggregate<S> known) {
        return known.interruptions() == client.connection().interruptions();
    }

    private KnownAggregate<S> emptyAt(Revision revision) {
        return new KnownAggregate<>(
                new Aggregate<>(initial, -1),
                revision,
                null,
                Set.of(),
                false,
                client.connection().interruptions());
    }

    /// Asks for the bounds while it reads, since only they reveal that the last events are missing.
    private KnownAggregate<S> loadWhole(Source.OneStream source) {
        CompletableFuture<GetBoundsResponse> asked = client.bounds().ask(source);
        KnownAggregate<S> read = read(source, emptyAt(Revision.NONE), true, -1);
        GetBoundsResponse bounds = RidgelineException.await(asked);
        // The read may be older than an erasure or a skip that the bounds count.
        boolean isCurrent =
                read.version() >= bounds.getNextVersion() - 1
                        && Revision.of(bounds).equals(read.revision());
        return isCurrent ? read : latest(source, read);
    }

    /// {@return the latest state, starting from the stream's snapshot if that is still valid}
    private KnownAggregate<S> loadFromSnapshot(
            Source.OneStream source, AggregateSnapshots<S> stored) {
        CompletableFuture<GetBoundsResponse> asked = client.bounds().ask(source);
        KnownAggregate<S> known = stored.find(source).orElseGet(() -> emptyAt(Revision.NONE));
        GetBoundsResponse bounds = RidgelineException.await(asked);
        // The snapshot can be newer than the bounds, which were asked for at the same time.
        KnownAggregate<S> latest =
                known.version() < bounds.getNextVersion()
                        ? readUpTo(bounds, source, known)
                        : latest(source, known);
        cache.put(source, latest);
        return latest;
    }

    /// {@return the state after at least the events within some bounds}
    private KnownAggregate<S> readUpTo(
            GetBoundsResponse bounds, Source.OneStream source, KnownAggregate<S> known) {
        long lastVersion = bounds.getNextVersion() - 1;
        Revision revision = Revision.of(bounds);
        // A stream is shorter than its state only after a restore or a last-resort repair.
        if (lastVersion < known.version() || !revision.equals(known.revision())) {
            cache.remove(source);
            return read(source, emptyAt(revision), false, lastVersion);
        }
        // The client's reads include the end of the bounds from now on.
        return lastVersion == known.version() && isConfirmed(known)
                ? known
                : read(source, known, false, lastVersion);
    }

    /// @param lastVersion a version that the stream is known to have reached; -1 for none
    private KnownAggregate<S> read(
            Source.OneStream source,
            KnownAggregate<S> known,
            boolean linearizable,
            long lastVersion) {
        int interruptions = client.connection().interruptions();
        StreamHistory history =
                missing.restrict(new StreamHistory(client, source))
                        .unchecked(linearizable)
                        .reaching(lastVersion);
        Optional<KnownAggregate<S>> read =
                history.inOneRead(() -> advance(known, history, interruptions));
        if (read.isEmpty()) {
            cache.remove(source);
            return latest(source, emptyAt(Revision.NONE));
        }
        remember(source, known, read.get());
        return read.get();
    }

    /// {@return the state after a history; empty if the last event of the known state is gone}
    private Optional<KnownAggregate<S>> advance(
            KnownAggregate<S> known, StreamHistory history, int interruptions) {
        if (known.last() == null) {
            history.from(known.version() + 1);
        } else {
            history.from(known.version()).passFirst();
            if (!known.last().equals(history.lastEvent())) {
                return Optional.empty();
            }
        }
        history.passTrimmed(known.revision().firstVersion());
        S state = known.state();
        Set<String> types = known.types();
        boolean hasNewerSchema = known.hasNewerSchema();
        while (history.hasNext()) {
            RecordedEvent event = history.next();
            state = missing.apply(evolve, state, event);
            if (!event.isSkipped()) {
                types = including(types, event);
                hasNewerSchema |= evolve instanceof TypedFold<S> typed && typed.isNewer(event);
            }
        }
        // A state that is continued still includes the events that a trim has deleted since.
        Revision revision =
                known.version() < 0
                        ? known.revision().withFirstVersion(history.trimmedEvents())
                        : known.revision();
        return Optional.of(
                new KnownAggregate<>(
                        new Aggregate<>(state, history.lastVersion()),
                        revision,
                        history.lastEvent(),
                        types,
                        hasNewerSchema,
                        interruptions));
    }

    /// Only the snapshots of typed states name the types of their events.
    private Set<String> including(Set<String> types, RecordedEvent event) {
        if (snapshots == null || !(evolve instanceof TypedFold) || types.contains(event.type())) {
            return types;
        }
        Set<String> more = new HashSet<>(types);
        more.add(event.type());
        return Set.copyOf(more);
    }

    /// Keeps a state that has followed from another one.
    private void remember(
            Source.OneStream source, KnownAggregate<S> before, KnownAggregate<S> after) {
        cache.put(source, after);
        if (snapshots != null) {
            snapshots.storeIfDue(source, before.version(), after);
        }
    }
}
