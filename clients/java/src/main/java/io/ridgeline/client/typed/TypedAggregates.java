package io.ridgeline.client.typed;

import io.ridgeline.client.Aggregate;
import io.ridgeline.client.Aggregates;
import io.ridgeline.client.CommandResult;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.internal.Digests;
import io.ridgeline.client.internal.ShapedCodec;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Runs commands on one kind of aggregate whose events are records: loads the state of a stream,
/// decides, and appends, and decides again after a conflict. Thread-safe; keep one for the whole
/// application.
///
/// See [Aggregates] for the cache, the guarantees and the exceptions. Its methods also throw
/// [EventMappingException].
///
/// @param <S> the type of the state, which must be immutable
/// @param <E> the sealed interface of the events
public final class TypedAggregates<S, E> {
    private final EventConverter<E> events;
    private final Aggregates<S> aggregates;

    private TypedAggregates(EventConverter<E> events, Aggregates<S> aggregates) {
        this.events = events;
        this.aggregates = aggregates;
    }

    /// {@return the latest state of a stream under its [default partition
    /// key][Builder#partitionKey]} Blocks.
    public Aggregate<S> load(String stream) {
        return aggregates.load(stream);
    }

    /// {@return the latest state of a stream} Blocks.
    ///
    /// @param partitionKey the partition key of the stream; empty for the
    ///   [default][Builder#partitionKey]
    public Aggregate<S> load(String stream, String partitionKey) {
        return aggregates.load(stream, partitionKey);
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
        return aggregates.load(stream, partitionKey, time);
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
        return aggregates.load(stream, partitionKey, version);
    }

    /// Runs a command on a stream under its [default partition key][Builder#partitionKey]: loads
    /// the state, decides, and appends the new events. Blocks, and decides again after a conflict,
    /// so the decision must have no side effects. See [#execute(String, String, Function)] for the
    /// details.
    ///
    /// @return the new state and events
    public TypedResult<S, E> execute(
            String stream, Function<S, ? extends List<? extends E>> decide) {
        return execute(stream, "", decide);
    }

    /// Runs a command: loads the state, decides, and appends unless the stream has changed. It
    /// applies the events before it sends them, so nothing is stored if that throws. See
    /// [Aggregates#execute(String, String, Function)] for conflicts and exceptions.
    ///
    /// @param partitionKey the partition key of the stream; empty for the
    ///   [default][Builder#partitionKey]
    /// @param decide returns the events to append, possibly none, or throws an exception to refuse
    ///   the command. It may be called several times, so it must have no side effects
    /// @return the new state and events
    public TypedResult<S, E> execute(
            String stream, String partitionKey, Function<S, ? extends List<? extends E>> decide) {
        return decoded(
                aggregates.execute(
                        stream, partitionKey, state -> events.encodeAll(decide.apply(state))));
    }

    /// Runs a command that appends events and sets or cancels timers, on a stream under its
    /// [default partition key][Builder#partitionKey]. Blocks. See [#executeWithTimers(String,
    /// String, Function)] for the details.
    ///
    /// @return the new state and events
    public TypedResult<S, E> executeWithTimers(String stream, Function<S, Changes<E>> decide) {
        return executeWithTimers(stream, "", decide);
    }

    /// Runs a command that appends events to a stream and sets or cancels its timers, in one
    /// transaction. The event of a timer is applied to the state like any other, once it has fired.
    /// See [Aggregates#executeWithTimers(String, String, Function)] for conflicts and repeats.
    ///
    /// @param partitionKey the partition key of the stream; empty for the
    ///   [default][Builder#partitionKey]
    /// @return the new state and events
    public TypedResult<S, E> executeWithTimers(
            String stream, String partitionKey, Function<S, Changes<E>> decide) {
        return decoded(
                aggregates.executeWithTimers(
                        stream, partitionKey, state -> events.encodeChanges(decide.apply(state))));
    }

    private TypedResult<S, E> decoded(CommandResult<S> result) {
        return new TypedResult<>(
                result.aggregate().state(),
                events.decodeAll(result.events()),
                result.append(),
                result.isRepeat());
    }

    /// {@return a view of these aggregates that makes one command idempotent} The view shares the
    /// cache, and derives the ids of new events from the id of the command. The command can then be
    /// repeated after an [io.ridgeline.client.IndeterminateException] or a restart, and takes
    /// effect once. A repeat returns the events of the first attempt and the latest state, even if
    /// its decision differs. By default, commands have no id.
    ///
    /// @param id unique among the commands on a stream, such as a request's `Idempotency-Key`
    public TypedAggregates<S, E> withCommandId(String id) {
        return new TypedAggregates<>(events, aggregates.withCommandId(id));
    }

    /// {@return a view of these aggregates whose commands add fields to the metadata of their
    /// events and timers} They replace the fields with the same names from the
    /// [io.ridgeline.client.MetadataProvider] or the cause.
    ///
    /// @throws IllegalArgumentException if a name begins with `$`, or is `traceparent` or
    ///   `tracestate`
    public TypedAggregates<S, E> withMetadata(Map<String, String> fields) {
        return new TypedAggregates<>(events, aggregates.withMetadata(fields));
    }

    EventConverter<E> events() {
        return events;
    }

    Aggregates<S> plain() {
        return aggregates;
    }

    /// Removes all states from the cache, so that the next commands read their streams again.
    public void clearCache() {
        aggregates.clearCache();
    }

    /// Builds [TypedAggregates].
    ///
    /// @param <S> the type of the state
    /// @param <E> the sealed interface of the events
    public static final class Builder<S, E> {
        private final EventConverter<E> events;
        private final JsonMapping json;
        private final Aggregates.Builder<S> builder;

        Builder(EventConverter<E> events, JsonMapping json, Aggregates.Builder<S> builder) {
            this.events = events;
            this.json = json;
            this.builder = builder;
        }

        /// Enables [snapshots][Aggregates.Builder#snapshots]: the state of a long stream is stored
        /// as JSON from time to time, so that a load reads only the later events. By default, there
        /// are none.
        ///
        /// @param state the class of the state. Its name is a part of the snapshot format, and must
        ///   differ between all aggregates of a stream
        /// @param formatVersion raise it whenever code outside the state's classes changes how the
        ///   state is built. A change of those classes, or of the components of its events, is
        ///   noticed without that
        public Builder<S, E> snapshots(Class<S> state, int formatVersion) {
            String shape = Digests.of(new Shape(state).text());
            builder.snapshots(
                    state.getName() + "/" + formatVersion,
                    new ShapedCodec<>() {
                        @Override
                        public String shape() {
                            return shape;
                        }

                        @Override
                        public byte[] encode(S value) {
                            return json.write(value);
                        }

                        @Override
                        public S decode(byte[] bytes) {
                            return json.read(bytes, state);
                        }
                    });
            return this;
        }

        /// Sets the number of events between two [snapshots][#snapshots] of a stream. The default
        /// is 100.
        ///
        /// @param count at least 1
        public Builder<S, E> snapshotEvery(int count) {
            builder.snapshotEvery(count);
            return this;
        }

        /// Sets the partition key for the calls that name none. The default is the stream's name.
        /// Without a key, a call for a stream that exists only under another one fails.
        ///
        /// @param keyOfStream returns the key for the name of a stream
        public Builder<S, E> partitionKey(UnaryOperator<String> keyOfStream) {
            builder.partitionKey(keyOfStream);
            return this;
        }

        /// Sets the maximum number of states in the cache. The default is 10,000.
        ///
        /// @param count 0 to read the whole stream for each command
        public Builder<S, E> cacheSize(int count) {
            builder.cacheSize(count);
            return this;
        }

        /// Sets how many times a command tries to append before it fails with a
        /// [io.ridgeline.client.VersionConflictException]. The default is 20, with random pauses of
        /// up to 0.1 s between attempts.
        ///
        /// @param count at least 1. An outdated state in the cache takes one attempt
        public Builder<S, E> attemptsMax(int count) {
            builder.attemptsMax(count);
            return this;
        }

        /// Allows streams whose oldest events are trimmed, and builds their states from the
        /// remaining events. This suits streams that are trimmed up to an event with their whole
        /// state. By default, such a stream fails with a
        /// [io.ridgeline.client.MissingEventsException].
        public Builder<S, E> allowTrimmed() {
            builder.allowTrimmed();
            return this;
        }

        /// Allows streams in which some events are erased or skipped, and builds their states from
        /// the other events. By default, such a stream fails with a
        /// [io.ridgeline.client.MissingEventsException].
        public Builder<S, E> allowErased() {
            return onErased((state, placeholder) -> state);
        }

        /// Allows streams in which some events are erased or skipped, and passes the placeholder of
        /// each to a function. The state can so record that it is incomplete.
        ///
        /// @param handler returns the state after a placeholder, also one of a wholly erased stream
        public Builder<S, E> onErased(BiFunction<S, RecordedEvent, S> handler) {
            builder.onErased(handler);
            return this;
        }

        /// Makes a wholly erased stream fail with a [io.ridgeline.client.MissingEventsException],
        /// too. By default, it has the initial state, and later events build on that.
        public Builder<S, E> refusePlaceholders() {
            builder.refusePlaceholders();
            return this;
        }

        /// {@return the aggregates, with an empty cache}
        public TypedAggregates<S, E> build() {
            return new TypedAggregates<>(events, builder.build());
        }
    }
}
