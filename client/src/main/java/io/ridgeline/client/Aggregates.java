package io.ridgeline.client;

import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.client.KnownAggregate.Revision;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Runs commands on one kind of aggregate: loads the state of a stream, decides, and appends at the
/// version that the decision has seen. After a conflict it reads the missing events, and decides
/// again.
///
/// ```java
/// Aggregates<Account> accounts = client.aggregates(Account.NEW, Account::apply).build();
/// accounts.execute("account-alice", account -> List.of(account.withdraw(30)));
/// ```
///
/// The states that were used last stay in memory, so a command on one of them takes a single round
/// trip. An outdated state does no harm: its append conflicts, and a refusal counts only after a
/// linearizable read has found no newer events. The next command or load also notices an erasure or
/// a trim, and reads the stream again. A skipped event is noticed by a load or a refusal, but not
/// by a command that appends. After a restore, call [#clearCache].
///
/// Thread-safe; keep one for the whole application. Its commands on the same stream run one after
/// the other, so they do not conflict with each other. All methods block.
///
/// @param <S> the type of the state, which must be immutable
public final class Aggregates<S> {
    private final RidgelineClient client;
    private final Aggregate<S> empty;
    private final BiFunction<S, RecordedEvent, S> evolve;
    private final ConflictRetries retries;
    private final boolean allowsTrimmed;
    private final boolean refusesPlaceholders;
    private final AggregateCache<S> cache;
    private final @Nullable AggregateSnapshots<S> snapshots;

    private Aggregates(Builder<S> builder) {
        client = builder.client;
        empty = new Aggregate<>(builder.initial, -1);
        evolve = builder.evolve;
        retries = builder.retries;
        allowsTrimmed = builder.allowsTrimmed;
        refusesPlaceholders = builder.refusesPlaceholders;
        cache = new AggregateCache<>(builder.cacheSize, client::restarts);
        // These options decide which streams have a state, so each choice has its own snapshots.
        String format =
                builder.snapshotFormat
                        + (allowsTrimmed ? ";trimmed" : "")
                        + (refusesPlaceholders ? ";complete" : "");
        snapshots =
                builder.snapshotCodec == null
                        ? null
                        : new AggregateSnapshots<>(
                                client, format, builder.snapshotCodec, builder.snapshotEvents);
    }

    /// Loads a stream whose partition key is its name, like [#load(String, String)].
    ///
    /// @param stream the stream
    /// @return its state and version
    public Aggregate<S> load(String stream) {
        return load(stream, "");
    }

    /// Loads a stream. It reads only the events that the cache lacks.
    ///
    /// @param stream the stream
    /// @param partitionKey the key that it is written with; empty for the stream
    /// @return the state after all events that anyone had successfully appended before the call
    /// @throws IllegalStateException if a trim has deleted events of the state, see
    ///   [Builder#allowTrimmed]
    /// @throws RidgelineException if the read fails
    public Aggregate<S> load(String stream, String partitionKey) {
        Source.OneStream source = (Source.OneStream) Source.stream(stream, partitionKey);
        return cache.exclusively(
                source,
                () -> {
                    KnownAggregate<S> cached = cache.get(source);
                    if (cached != null) {
                        return latest(source, cached).aggregate();
                    }
                    return (snapshots == null
                                    ? loadWhole(source)
                                    : loadFromSnapshot(source, snapshots))
                            .aggregate();
                });
    }

    /// Runs a command on a stream whose partition key is its name, like [#execute(String, String,
    /// Function)].
    ///
    /// @param stream the stream
    /// @param decide returns the events to append, or throws an exception to refuse the command
    /// @return the new state and events
    public CommandResult<S> execute(String stream, Function<S, List<EventData>> decide) {
        return execute(stream, "", decide);
    }

    /// Runs a command. Events without a time get that of the client's
    /// [clock][RidgelineClient#useClock], so that the new state is the same as after a read.
    ///
    /// @param stream the stream
    /// @param partitionKey the key that it is written with; empty for the stream
    /// @param decide returns the events to append, possibly none, or throws an exception to refuse
    ///   the command, which this method passes on. It may be called several times, so it must have
    ///   no side effects
    /// @return the new state and events
    /// @throws VersionConflictException if other writers were faster at each attempt
    /// @throws IndeterminateException if the events may have been appended. The command is safe to
    ///   repeat if it takes the ids of its events from its request ([EventData#withId]), or
    ///   recognizes its effect in the state
    /// @throws IllegalStateException if a trim has deleted events of the state, see
    ///   [Builder#allowTrimmed]
    /// @throws RidgelineException if it failed for another reason
    public CommandResult<S> execute(
            String stream, String partitionKey, Function<S, List<EventData>> decide) {
        Source.OneStream source = (Source.OneStream) Source.stream(stream, partitionKey);
        return cache.exclusively(source, () -> run(source, decide));
    }

    /// Forgets all states, so that the next commands read their streams again.
    public void clearCache() {
        cache.clear();
    }

    private CommandResult<S> run(Source.OneStream source, Function<S, List<EventData>> decide) {
        KnownAggregate<S> seen = cache.get(source);
        if (seen == null) {
            seen =
                    snapshots == null
                            ? read(source, emptyAt(Revision.NONE), false, -1)
                            : loadFromSnapshot(source, snapshots);
        }
        boolean isLatest = false;
        for (int attempt = 1; ; ) {
            List<EventData> events = List.of();
            RuntimeException refusal = null;
            try {
                events = decide.apply(seen.state());
            } catch (RuntimeException e) {
                refusal = e;
            }
            if (events.isEmpty()) {
                // No append checks the version of this decision.
                KnownAggregate<S> latest = isLatest ? seen : latest(source, seen);
                if (latest.version() == seen.version()
                        && latest.revision().equals(seen.revision())) {
                    if (refusal != null) {
                        throw refusal;
                    }
                    return new CommandResult<>(latest.aggregate(), List.of(), Optional.empty());
                }
                seen = latest;
            } else {
                try {
                    return append(source, seen, events);
                } catch (VersionConflictException e) {
                    if (e.outcome() == Outcome.UNKNOWN) {
                        throw e;
                    }
                    if (!e.stream().equals(source.stream())) {
                        // The only other stream with a condition has the notices of erasures.
                        seen = reloadAfterErasure(source, e.currentVersion() + 1);
                    } else if (e.currentVersion() == seen.version()) {
                        // A trim has deleted events of the state.
                        seen = latest(source, seen);
                    } else {
                        retries.after(e, attempt++);
                        seen = catchUp(source, seen);
                    }
                }
            }
            isLatest = true;
        }
    }

    private KnownAggregate<S> reloadAfterErasure(Source.OneStream source, long notices) {
        cache.remove(source);
        return catchUp(source, emptyAt(new Revision(0, notices, 0)));
    }

    /// Asks for the bounds while it reads, since only they reveal that the last events are missing.
    private KnownAggregate<S> loadWhole(Source.OneStream source) {
        CompletableFuture<GetBoundsResponse> asked = client.bounds(source);
        KnownAggregate<S> read = read(source, emptyAt(Revision.NONE), true, -1);
        GetBoundsResponse bounds = RidgelineClient.await(asked);
        return read.version() < bounds.getNextVersion() - 1 ? readUpTo(bounds, source, read) : read;
    }

    private KnownAggregate<S> emptyAt(Revision revision) {
        return new KnownAggregate<>(empty, revision);
    }

    /// {@return the latest state, starting from the stream's snapshot if that is still valid}
    private KnownAggregate<S> loadFromSnapshot(
            Source.OneStream source, AggregateSnapshots<S> stored) {
        CompletableFuture<GetBoundsResponse> asked = client.bounds(source);
        KnownAggregate<S> known = stored.find(source).orElseGet(() -> emptyAt(Revision.NONE));
        GetBoundsResponse bounds = RidgelineClient.await(asked);
        // The snapshot can be newer than the bounds, which were asked for at the same time.
        KnownAggregate<S> latest =
                known.version() < bounds.getNextVersion()
                        ? readUpTo(bounds, source, known)
                        : latest(source, known);
        cache.put(source, latest);
        return latest;
    }

    /// Keeps a state that has followed from another one.
    private void remember(
            Source.OneStream source, KnownAggregate<S> before, KnownAggregate<S> after) {
        cache.put(source, after);
        if (snapshots != null) {
            snapshots.storeIfDue(source, before.version(), after);
        }
    }

    private CommandResult<S> append(
            Source.OneStream source, KnownAggregate<S> seen, List<EventData> events) {
        Append append =
                client.append(source.stream())
                        .partitionKey(source.partitionKey())
                        .expect(Expect.version(seen.version()))
                        .expectRevision(seen.revision());
        AppendedEvents.addTimed(events, append);
        AppendResult result = append.send();
        if (result.isDuplicate() && result.lastVersion() - events.size() != seen.version()) {
            // An earlier call has appended these ids, at other versions.
            return new CommandResult<>(
                    latest(source, seen).aggregate(), List.of(), Optional.of(result));
        }
        List<RecordedEvent> recorded = AppendedEvents.of(source, append.events(), result);
        S state = seen.state();
        for (RecordedEvent event : recorded) {
            state = evolve.apply(state, event);
        }
        Aggregate<S> changed = new Aggregate<>(state, result.lastVersion());
        // The times of a duplicate are those of the attempt that took effect, which may be of
        // another call.
        if (!result.isDuplicate()) {
            remember(source, seen, new KnownAggregate<>(changed, seen.revision()));
        }
        return new CommandResult<>(changed, recorded, Optional.of(result));
    }

    /// {@return the state after all acknowledged events} Takes one round trip if the known state is
    /// behind.
    private KnownAggregate<S> catchUp(Source.OneStream source, KnownAggregate<S> known) {
        KnownAggregate<S> read = read(source, known, true, -1);
        return read.version() > known.version() ? read : latest(source, known);
    }

    /// {@return the state after all acknowledged events} Takes one round trip if that is the known
    /// state.
    private KnownAggregate<S> latest(Source.OneStream source, KnownAggregate<S> known) {
        return readUpTo(RidgelineClient.await(client.bounds(source)), source, known);
    }

    /// {@return the state after at least the events within some bounds}
    private KnownAggregate<S> readUpTo(
            GetBoundsResponse bounds, Source.OneStream source, KnownAggregate<S> known) {
        long lastVersion = bounds.getNextVersion() - 1;
        Revision revision = known.revision().updated(bounds);
        // A stream is shorter than its state only after a restore or a last-resort repair.
        if (lastVersion < known.version() || !revision.equals(known.revision())) {
            cache.remove(source);
            return read(source, emptyAt(revision), false, lastVersion);
        }
        // The client's reads include the end of the bounds from now on.
        return lastVersion == known.version() ? known : read(source, known, false, lastVersion);
    }

    /// @param lastVersion a version that the stream is known to have reached; -1 for none
    private KnownAggregate<S> read(
            Source.OneStream source,
            KnownAggregate<S> known,
            boolean linearizable,
            long lastVersion) {
        StreamHistory history =
                new StreamHistory(client, source)
                        .from(known.version() + 1)
                        .unchecked(linearizable)
                        .reaching(lastVersion);
        if (allowsTrimmed) {
            history.allowTrimmed();
        }
        if (refusesPlaceholders) {
            history.refusePlaceholders();
        }
        history.passTrimmed(known.revision().firstVersion());
        S state = known.state();
        while (history.hasNext()) {
            state = evolve.apply(state, history.next());
        }
        // A state that is continued still includes the events that a trim has deleted since.
        Revision revision =
                known.version() < 0
                        ? known.revision().withFirstVersion(history.trimmedEvents())
                        : known.revision();
        KnownAggregate<S> read =
                new KnownAggregate<>(new Aggregate<>(state, history.lastVersion()), revision);
        remember(source, known, read);
        return read;
    }

    /// Builds [Aggregates].
    ///
    /// @param <S> the type of the state
    public static final class Builder<S> {
        private final RidgelineClient client;
        private final S initial;
        private final BiFunction<S, RecordedEvent, S> evolve;
        private int cacheSize = 10_000;
        private ConflictRetries retries = ConflictRetries.DEFAULT;
        private String snapshotFormat = "";
        private @Nullable SnapshotCodec<S> snapshotCodec;
        private int snapshotEvents = 100;
        private boolean allowsTrimmed;
        private boolean refusesPlaceholders;

        Builder(RidgelineClient client, S initial, BiFunction<S, RecordedEvent, S> evolve) {
            this.client = client;
            this.initial = initial;
            this.evolve = evolve;
        }

        /// Limits the number of states in memory. The default is 10,000.
        ///
        /// @param count 0 to read the whole stream for each command
        public Builder<S> cacheSize(int count) {
            if (count < 0) {
                throw new IllegalArgumentException("cache size " + count + " is below 0");
            }
            cacheSize = count;
            return this;
        }

        /// Limits the appends of a command that meets conflicts. The default is 20, with random
        /// pauses of up to 0.1 s.
        ///
        /// @param count at least 1. An outdated state in the cache takes one attempt
        public Builder<S> attemptsMax(int count) {
            retries = new ConflictRetries(count);
            return this;
        }

        /// Builds states from the events that a trim has left, which suits streams that are trimmed
        /// up to an event with their whole state. Otherwise, a stream that lacks events is refused.
        public Builder<S> allowTrimmed() {
            allowsTrimmed = true;
            return this;
        }

        /// Refuses a stream with a skipped or erased event, with a [MissingEventsException].
        /// Otherwise, states are built without such events.
        public Builder<S> refusePlaceholders() {
            refusesPlaceholders = true;
            return this;
        }

        /// Stores the state of long streams in the cluster from time to time, so that a load reads
        /// only the events since then. Snapshots are a cache, and never replace trimmed events: one
        /// is not used after an erasure, a trim or a skip in its stream, or if it cannot be
        /// decoded. An erasure of any event of the stream erases them, and a trim deletes them.
        ///
        /// They are stored in the background. A failure is logged, and fails no command.
        ///
        /// @param format names the encoding and its version, such as `cart-2`. Change it whenever
        ///   the state or the way to build it changes: snapshots of other formats are not used
        /// @param codec must return a state that equals the original, or nothing is stored
        public Builder<S> snapshots(String format, SnapshotCodec<S> codec) {
            if (format.isBlank()) {
                throw new IllegalArgumentException("the format of snapshots needs a name");
            }
            snapshotFormat = format;
            snapshotCodec = codec;
            return this;
        }

        /// Sets the number of events from one of the [#snapshots] to the next. The default is 100.
        ///
        /// @param events at least 1
        public Builder<S> snapshotEvery(int events) {
            if (events < 1) {
                throw new IllegalArgumentException("snapshotEvery " + events + " is below 1");
            }
            snapshotEvents = events;
            return this;
        }

        /// {@return the aggregates, with an empty cache}
        public Aggregates<S> build() {
            return new Aggregates<>(this);
        }
    }
}
