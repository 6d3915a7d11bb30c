package io.ridgeline.client.typed;

import io.ridgeline.client.Aggregate;
import io.ridgeline.client.Aggregates;
import io.ridgeline.client.CommandResult;
import io.ridgeline.client.internal.Digests;
import io.ridgeline.client.internal.ShapedCodec;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// [Aggregates] whose events are records. It has the same cache, guarantees and exceptions, and
/// also throws [EventMappingException]. Thread-safe; keep one for the whole application.
///
/// @param <S> the type of the state, which must be immutable
/// @param <E> the sealed interface of the events
public final class TypedAggregates<S, E> {
    private final TypedEvents<E> events;
    private final Aggregates<S> aggregates;

    private TypedAggregates(TypedEvents<E> events, Aggregates<S> aggregates) {
        this.events = events;
        this.aggregates = aggregates;
    }

    /// {@return the latest state of a stream under its [default key][Builder#partitionKey]}
    public Aggregate<S> load(String stream) {
        return aggregates.load(stream);
    }

    /// {@return the latest state of a stream}
    ///
    /// @param partitionKey the key that it is written with; empty for the default
    public Aggregate<S> load(String stream, String partitionKey) {
        return aggregates.load(stream, partitionKey);
    }

    /// Runs a command on a stream under its [default key][Builder#partitionKey], like
    /// [#execute(String, String, Function)].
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
    /// @param partitionKey the key that the stream is written with; empty for the default
    /// @param decide returns the events to append, possibly none, or throws an exception to refuse
    ///   the command. It may be called several times, so it must have no side effects
    /// @return the new state and events
    public TypedResult<S, E> execute(
            String stream, String partitionKey, Function<S, ? extends List<? extends E>> decide) {
        return decoded(
                aggregates.execute(
                        stream, partitionKey, state -> events.encodeAll(decide.apply(state))));
    }

    /// Runs a command on a stream under its [default key][Builder#partitionKey], like
    /// [#executeWithTimers(String, String, Function)].
    ///
    /// @return the new state and events
    public TypedResult<S, E> executeWithTimers(String stream, Function<S, Changes<E>> decide) {
        return executeWithTimers(stream, "", decide);
    }

    /// Runs a command that returns timers beside its events. The event of a timer is applied to the
    /// state like any other, once it has fired. See [Aggregates#executeWithTimers(String, String,
    /// Function)] for conflicts and repeats.
    ///
    /// @param partitionKey the key that the stream is written with; empty for the default
    /// @return the new state and events
    public TypedResult<S, E> executeWithTimers(
            String stream, String partitionKey, Function<S, Changes<E>> decide) {
        return decoded(
                aggregates.executeWithTimers(
                        stream, partitionKey, state -> events.encodeChanges(decide.apply(state))));
    }

    private TypedResult<S, E> decoded(CommandResult<S> result) {
        return new TypedResult<>(
                result.aggregate().state(), events.decodeAll(result.events()), result.append());
    }

    /// {@return a view whose events get ids that follow from that of a command} The command can
    /// then be repeated after an [io.ridgeline.client.IndeterminateException] or a restart, and
    /// takes effect once. A repeat succeeds with the latest state, even if its decision differs.
    ///
    /// @param id unique among the commands on a stream, such as a request's `Idempotency-Key`
    public TypedAggregates<S, E> withCommandId(String id) {
        return new TypedAggregates<>(events, aggregates.withCommandId(id));
    }

    /// Forgets all states, so that the next commands read their streams again.
    public void clearCache() {
        aggregates.clearCache();
    }

    /// Builds [TypedAggregates].
    ///
    /// @param <S> the type of the state
    /// @param <E> the sealed interface of the events
    public static final class Builder<S, E> {
        private final TypedEvents<E> events;
        private final JsonMapping json;
        private final Aggregates.Builder<S> builder;

        Builder(TypedEvents<E> events, JsonMapping json, Aggregates.Builder<S> builder) {
            this.events = events;
            this.json = json;
            this.builder = builder;
        }

        /// Stores [snapshots][Aggregates.Builder#snapshots] of the state as JSON.
        ///
        /// @param state its class, whose name is a part of the format, and must differ between all
        ///   aggregates of a stream
        /// @param formatVersion raise it whenever the code that builds the state changes. A change
        ///   of the components of the state or of its events is noticed without that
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

        /// See [Aggregates.Builder#snapshotEvery].
        public Builder<S, E> snapshotEvery(int count) {
            builder.snapshotEvery(count);
            return this;
        }

        /// See [Aggregates.Builder#partitionKey].
        public Builder<S, E> partitionKey(UnaryOperator<String> keyOfStream) {
            builder.partitionKey(keyOfStream);
            return this;
        }

        /// See [Aggregates.Builder#cacheSize].
        public Builder<S, E> cacheSize(int count) {
            builder.cacheSize(count);
            return this;
        }

        /// See [Aggregates.Builder#attemptsMax].
        public Builder<S, E> attemptsMax(int count) {
            builder.attemptsMax(count);
            return this;
        }

        /// See [Aggregates.Builder#allowTrimmed].
        public Builder<S, E> allowTrimmed() {
            builder.allowTrimmed();
            return this;
        }

        /// See [Aggregates.Builder#refusePlaceholders].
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
