package io.ridgeline.client;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;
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
/// The most recently used states stay in memory, so a command on one of them takes a single round
/// trip. An outdated state does no harm: its append conflicts, and an exception from a decision is
/// passed on only after a linearizable read has found no newer events. The next command or load
/// also notices an erasure, a trim, a skipped event, and events that a restore or a repair has
/// replaced. It then reads the stream again.
///
/// Thread-safe; keep one for the whole application. Its commands on the same stream run one after
/// the other, so they do not conflict with each other. All methods block.
///
/// @param <S> the type of the state, which must be immutable
public final class Aggregates<S> {
    private final EventCalls client;
    private final BiFunction<S, RecordedEvent, S> evolve;
    private final ConflictRetries retries;
    private final UnaryOperator<String> keyOfStream;
    private final AggregateStates<S> states;
    private final TurnLocks<Source> turns;

    private final CommandOptions command;

    private Aggregates(Builder<S> builder) {
        client = builder.client;
        evolve = builder.evolve;
        retries = builder.retries;
        keyOfStream = builder.keyOfStream;
        states = builder.states();
        turns = new TurnLocks<>();

        command = CommandOptions.NONE;
    }

    private Aggregates(Aggregates<S> shared, CommandOptions command) {
        client = shared.client;
        evolve = shared.evolve;
        retries = shared.retries;
        keyOfStream = shared.keyOfStream;
        states = shared.states;
        turns = shared.turns;

        this.command = command;
    }

    /// {@return a view of these aggregates that makes one command idempotent} The view shares the
    /// cache, and derives the ids of new events from the id of the command. The command can then be
    /// repeated after an [IndeterminateException] or a restart, and takes effect once. A repeat
    /// returns the events of the first attempt and the latest state, even if its decision differs.
    /// By default, commands have no id.
    ///
    /// @param id unique among the commands on a stream, such as a request's `Idempotency-Key`
    /// @throws IllegalArgumentException if the id is blank
    public Aggregates<S> withCommandId(String id) {
        return new Aggregates<>(this, command.withId(id));
    }

    /// {@return a view of these aggregates whose commands add fields to the metadata of their
    /// events and timers} They replace the fields with the same names from the [MetadataProvider]
    /// or the cause.
    ///
    /// @throws IllegalArgumentException if a name begins with `$`, or is `traceparent` or
    ///   `tracestate`
    public Aggregates<S> withMetadata(Map<String, String> fields) {
        return new Aggregates<>(this, command.withMetadata(fields));
    }

    /// Loads the latest state of a stream under its [default partition key][Builder#partitionKey].
    /// Blocks. See [#load(String, String)] for the guarantees and exceptions.
    ///
    /// @param stream the stream
    /// @return its state and version
    public Aggregate<S> load(String stream) {
        return load(stream, "");
    }

    /// Loads the latest state of a stream. Blocks, and reads only the events that the cache lacks.
    ///
    /// @param stream the stream
    /// @param partitionKey the partition key of the stream; empty for the
    ///   [default][Builder#partitionKey]
    /// @return the state after all events that anyone had successfully appended before the call
    /// @throws MissingEventsException if events of the state are trimmed, or some are erased or
    ///   skipped; see [Builder#allowTrimmed] and [Builder#allowErased]
    /// @throws RidgelineException if the read fails
    public Aggregate<S> load(String stream, String partitionKey) {
        Source.OneStream source = sourceOf(stream, partitionKey);
        try (TurnLocks<Source>.Ticket turn = turns.join(List.of(source))) {
            // A transaction holds other turns, so waiting could deadlock.
            if (!TransactionScope.isRunning()) {
                turn.await();
            }
            return states.load(source).aggregate();
        }
    }

    /// Loads the state that a stream had at a time, under its [default partition
    /// key][Builder#partitionKey]. Blocks. See [#load(String, String, Instant)].
    ///
    /// @return the state and its version
    public Aggregate<S> load(String stream, Instant time) {
        return load(stream, "", time);
    }

    /// Loads the state that a stream had at a time. Blocks, and reads the stream from its start. It
    /// fails for missing events as a load of the latest state does.
    ///
    /// @param partitionKey the partition key of the stream; empty for the
    ///   [default][Builder#partitionKey]
    /// @return the state after the events that were committed at or before the time
    public Aggregate<S> load(String stream, String partitionKey, Instant time) {
        return states.asOf(sourceOf(stream, partitionKey), Long.MAX_VALUE, time);
    }

    /// Loads the state that a stream had at a version, under its [default partition
    /// key][Builder#partitionKey]. Blocks. See [#load(String, String, long)].
    ///
    /// @return the state and its version
    public Aggregate<S> load(String stream, long version) {
        return load(stream, "", version);
    }

    /// Loads the state that a stream had at a version. Blocks, and reads the stream from its start.
    /// It fails for missing events as a load of the latest state does.
    ///
    /// @param partitionKey the partition key of the stream; empty for the
    ///   [default][Builder#partitionKey]
    /// @param version that of the last event to include; -1 for none
    /// @return the state after that event; the latest state if the stream is shorter
    public Aggregate<S> load(String stream, String partitionKey, long version) {
        if (version < -1) {
            throw new IllegalArgumentException("version " + version + " is below -1");
        }
        return states.asOf(sourceOf(stream, partitionKey), version, Instant.MAX);
    }

    Source.OneStream sourceOf(String stream, String partitionKey) {
        String key = partitionKey.isEmpty() ? keyOfStream.apply(stream) : partitionKey;
        return (Source.OneStream) Source.stream(stream, key);
    }

    /// Runs a command on a stream under its [default partition key][Builder#partitionKey]: loads
    /// the state, decides, and appends the new events. Blocks, and decides again after a conflict.
    /// See [#execute(String, String, Function)] for the exceptions.
    ///
    /// @param stream the stream
    /// @param decide returns the events to append, or throws an exception to refuse the command
    /// @return the new state and events
    public CommandResult<S> execute(String stream, Function<S, List<EventData>> decide) {
        return execute(stream, "", decide);
    }

    /// Runs a command on a stream: loads the state, decides, and appends the new events. Blocks,
    /// and decides again after a conflict. Events without a creation time get the time of the
    /// client's [clock][RidgelineClient#useClock], so that the new state is the same as after a
    /// read.
    ///
    /// @param stream the stream
    /// @param partitionKey the partition key of the stream; empty for the
    ///   [default][Builder#partitionKey]
    /// @param decide returns the events to append, possibly none, or throws an exception to refuse
    ///   the command, which this method passes on. It may be called several times, so it must have
    ///   no side effects
    /// @return the new state and events
    /// @throws VersionConflictException if other writers were faster at each attempt
    /// @throws IndeterminateException if the events may have been appended. The command is safe to
    ///   repeat if it has an [id][#withCommandId], or recognizes its effect in the state
    /// @throws MissingEventsException if events of the state are trimmed, or some are erased or
    ///   skipped; see [Builder#allowTrimmed] and [Builder#allowErased]
    /// @throws RidgelineException if it failed for another reason
    public CommandResult<S> execute(
            String stream, String partitionKey, Function<S, List<EventData>> decide) {
        return runInTurn(
                sourceOf(stream, partitionKey),
                state -> new EventsAndTimers(decide.apply(state), List.of()),
                command.start(client, false));
    }

    /// Runs a command that appends events and sets or cancels timers, on a stream under its
    /// [default partition key][Builder#partitionKey]. Blocks. See [#executeWithTimers(String,
    /// String, Function)] for conflicts and repeats.
    ///
    /// @return the new state and events
    public CommandResult<S> executeWithTimers(String stream, Function<S, EventsAndTimers> decide) {
        return executeWithTimers(stream, "", decide);
    }

    /// Runs a command that appends events to a stream and sets or cancels its timers, in one
    /// transaction. Blocks. If a timer fires before the append, the command decides again. A repeat
    /// of a command with an [id][#withCommandId] changes no timer, even if the command has no
    /// events. See [#execute(String, String, Function)] for conflicts and exceptions.
    ///
    /// @param partitionKey the partition key of the stream; empty for the
    ///   [default][Builder#partitionKey]
    /// @return the new state and events
    public CommandResult<S> executeWithTimers(
            String stream, String partitionKey, Function<S, EventsAndTimers> decide) {
        return runInTurn(sourceOf(stream, partitionKey), decide, command.start(client, true));
    }

    private CommandResult<S> runInTurn(
            Source.OneStream source, Function<S, EventsAndTimers> decide, CommandOptions options) {
        try (TurnLocks<Source>.Ticket turn = turns.join(List.of(source))) {
            turn.await();
            return run(source, decide, options);
        }
    }

    /// Removes all states from the cache, so that the next commands read their streams again.
    public void clearCache() {
        states.clearCache();
    }

    private CommandResult<S> run(
            Source.OneStream source, Function<S, EventsAndTimers> decide, CommandOptions options) {
        KnownAggregate<S> seen = states.recent(source);
        boolean isLatest = false;
        for (int attempt = 1; ; isLatest = true) {
            Decision<S> decision =
                    new Decision<>(seen.state(), decide, evolve, event -> true, options);
            if (decision.events().isEmpty()) {
                // Only an append with events checks for erasures, trims and skips.
                KnownAggregate<S> latest = isLatest ? seen : states.latest(source, seen);
                if (!latest.hasSameEvents(seen)) {
                    seen = latest;
                    continue;
                } else if (decision.isEmpty()) {
                    return decision.firstAttempt(client, source)
                            .map(stored -> repeatOf(stored, states.latest(source, latest)))
                            .orElseGet(() ->
                                    new CommandResult<>(
                                            latest.aggregate(),
                                            List.of(),
                                            Optional.empty(),
                                            false));
                }
            }
            Append append = client.append(source.stream()).partitionKey(source.partitionKey());
            append.expect(Expect.version(seen.version()));
            if (!decision.events().isEmpty()) {
                append.expectRevision(seen.revision());
            }
            decision.addTo(append, source.stream());
            AppendResult result;
            try {
                result = append.send();
            } catch (EventIdConflictException e) {
                if (options.id() == null) {
                    throw e;
                }
                // An earlier attempt has taken effect with other events.
                return repeatOf(options.storedEvents(client, source), states.latest(source, seen));
            } catch (VersionConflictException e) {
                if (e.outcome() == Outcome.UNKNOWN) {
                    throw e;
                } else if (!e.stream().equals(source.stream())) {
                    // The only other stream with a condition has the notices of erasures.
                    seen = states.reloadAfterErasure(source, e.currentVersion() + 1);
                } else if (e.currentVersion() == seen.version()) {
                    // A trim or a skip has removed events that the state may include.
                    KnownAggregate.Revision refused = seen.revision();
                    seen = states.latest(source, seen);
                    if (seen.revision().firstVersion() <= refused.firstVersion()
                            && seen.revision().skippedEvents() <= refused.skippedEvents()) {
                        // The node that was read lags behind, so the conflict may come again.
                        retries.after(e, attempt++);
                    }
                } else {
                    retries.after(e, attempt++);
                    seen = states.catchUp(source, seen);
                }
                continue;
            }
            return resultOf(source, seen, decision, result, options);
        }
    }

    private CommandResult<S> repeatOf(List<RecordedEvent> stored, KnownAggregate<S> latest) {
        return new CommandResult<>(
                latest.aggregate(),
                stored,
                AppendResult.ofRepeat(client.connection(), stored),
                true);
    }

    private CommandResult<S> resultOf(
            Source.OneStream source,
            KnownAggregate<S> seen,
            Decision<S> decision,
            AppendResult result,
            CommandOptions options) {
        if (result.isDuplicate()) {
            // The nodes have checked no condition, so the state may be outdated in any way.
            return new CommandResult<>(
                    states.latest(source, seen).aggregate(),
                    options.id() == null
                            ? AppendedEvents.of(result)
                            : options.storedEvents(client, source),
                    Optional.of(result),
                    options.id() != null);
        }
        List<RecordedEvent> recorded = AppendedEvents.of(result);
        if (recorded.isEmpty()) {
            return new CommandResult<>(seen.aggregate(), recorded, Optional.of(result), false);
        }
        S state = decision.stateAfter(recorded);
        states.appended(source, seen, state, recorded);
        return new CommandResult<>(
                new Aggregate<>(state, result.lastVersion()), recorded, Optional.of(result), false);
    }

    EventCalls client() {
        return client;
    }

    BiFunction<S, RecordedEvent, S> evolve() {
        return evolve;
    }

    AggregateStates<S> states() {
        return states;
    }

    TurnLocks<Source> turns() {
        return turns;
    }

    CommandOptions options() {
        return command;
    }

    /// Builds [Aggregates].
    ///
    /// @param <S> the type of the state
    public static final class Builder<S> {
        private final EventCalls client;
        private final S initial;
        private final BiFunction<S, RecordedEvent, S> evolve;
        private UnaryOperator<String> keyOfStream = stream -> "";
        private int cacheSize = 10_000;
        private ConflictRetries retries = ConflictRetries.DEFAULT;
        private String snapshotFormat = "";
        private @Nullable SnapshotCodec<S> snapshotCodec;
        private int snapshotEvents = 100;
        private MissingEvents<S> missing = MissingEvents.none();

        Builder(EventCalls client, S initial, BiFunction<S, RecordedEvent, S> evolve) {
            this.client = client;
            this.initial = initial;
            this.evolve = evolve;
        }

        /// Sets the partition key for the calls that name none. The default is the stream's name.
        /// Without a key, a call for a stream that exists only under another one fails.
        ///
        /// @param keyOfStream returns the key for the name of a stream
        public Builder<S> partitionKey(UnaryOperator<String> keyOfStream) {
            this.keyOfStream = keyOfStream;
            return this;
        }

        /// Sets the maximum number of states in the cache. The default is 10,000.
        ///
        /// @param count 0 to read the whole stream for each command
        public Builder<S> cacheSize(int count) {
            if (count < 0) {
                throw new IllegalArgumentException("cache size " + count + " is below 0");
            }
            cacheSize = count;
            return this;
        }

        /// Sets how many times a command tries to append before it fails with a
        /// [VersionConflictException]. The default is 20, with random pauses of up to 0.1 s between
        /// attempts.
        ///
        /// @param count at least 1. An outdated state in the cache takes one attempt
        public Builder<S> attemptsMax(int count) {
            retries = new ConflictRetries(count);
            return this;
        }

        /// Allows streams whose oldest events are trimmed, and builds their states from the
        /// remaining events. This suits streams that are trimmed up to an event with their whole
        /// state. By default, such a stream fails with a [MissingEventsException].
        public Builder<S> allowTrimmed() {
            missing = missing.allowingTrimmed();
            return this;
        }

        /// Allows streams in which some events are erased or skipped, and builds their states from
        /// the other events. By default, such a stream fails with a [MissingEventsException].
        public Builder<S> allowErased() {
            return onErased((state, placeholder) -> state);
        }

        /// Allows streams in which some events are erased or skipped, and passes the placeholder of
        /// each to a function. The state can so record that it is incomplete.
        ///
        /// @param handler returns the state after a placeholder, also one of a wholly erased stream
        public Builder<S> onErased(BiFunction<S, RecordedEvent, S> handler) {
            missing = missing.handlingErased(handler);
            return this;
        }

        /// Makes a wholly erased stream fail with a [MissingEventsException], too. By default, it
        /// has the initial state, and later events build on that.
        public Builder<S> refusePlaceholders() {
            missing = missing.refusingPlaceholders();
            return this;
        }

        /// Enables snapshots: the state of a long stream is stored in the cluster from time to
        /// time, so that a load reads only the later events. By default, there are none.
        ///
        /// Snapshots are a cache, and never replace trimmed events. A snapshot is not used after an
        /// erasure, a trim or a skip in its stream, if its last event was replaced, or if it does
        /// not decode to the stored state. Erasing any event of a stream erases its snapshots, and
        /// a trim deletes them.
        ///
        /// Snapshots are stored in the background. A failure is logged, and fails no command.
        ///
        /// @param format names the encoding and its version, such as `cart-2`. Change it whenever
        ///   the state or the way to build it changes: snapshots of other formats are not used
        /// @param codec must return a state that equals the original, also in the classes of its
        ///   values and the order of its collections, or nothing is stored
        public Builder<S> snapshots(String format, SnapshotCodec<S> codec) {
            if (format.isBlank()) {
                throw new IllegalArgumentException("the format of snapshots needs a name");
            }
            snapshotFormat = format;
            snapshotCodec = codec;
            return this;
        }

        /// Sets the number of events between two [snapshots][#snapshots] of a stream. The default
        /// is 100.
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

        private AggregateStates<S> states() {
            String format = snapshotFormat + missing.snapshotSuffix();
            AggregateSnapshots<S> snapshots =
                    snapshotCodec == null
                            ? null
                            : new AggregateSnapshots<>(
                                    client,
                                    new SnapshotFormat<>(format, snapshotCodec, initial, evolve),
                                    snapshotEvents);
            return new AggregateStates<>(client, initial, evolve, missing, cacheSize, snapshots);
        }
    }
}
