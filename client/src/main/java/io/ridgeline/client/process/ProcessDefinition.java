package io.ridgeline.client.process;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.typed.Changes;
import io.ridgeline.client.typed.EventTypes;
import io.ridgeline.client.typed.TypedTimer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The definition of a process manager: how events are routed to its instances, how an instance
/// decides on them, and which handlers act on its events. A [ProcessRunner] runs it, and
/// [io.ridgeline.client.testing.ProcessFixture] tests it without a server. Immutable and
/// thread-safe.
///
/// ```java
/// ProcessDefinition.builder("checkout", CheckoutEvent.class, Checkout.NEW)
///         .streamPrefix("order-").streamPrefix("payment-")
///         .onInput(Placed.class, (placed, recorded) -> placed.order(), Checkout::begin)
///         .onInput(Paid.class, (paid, recorded) -> paid.order(), Checkout::complete)
///         .onTimer(PaymentDue.class, Checkout::expire)
///         .onEvent(Expired.class, (event, order, recorded) -> cancel(order, recorded.id()))
///         .build();
/// ```
///
/// @param <S> the type of an instance's state
/// @param <E> the sealed interface of its own events, including those of its timers
public final class ProcessDefinition<S extends ProcessState<S, E>, E> {
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9-]{0,39}");

    private final String name;
    private final Class<E> events;
    private final S initial;
    private final List<String> streamPrefixes;
    private final List<Input<S, E>> inputs;
    private final List<ProcessHandler<E>> handlers;

    /// Finds the instance of an input.
    interface KeyFunction {
        /// {@return the key; null to pass over the input}
        ///
        /// @param record reads the input, and throws if that fails
        @Nullable String apply(Supplier<Object> record, RecordedEvent recorded);
    }

    /// @param keyOf null for the event of a timer
    record Input<T, F>(
            Class<?> type, @Nullable KeyFunction keyOf, BiFunction<T, Object, Changes<F>> decide) {}

    private ProcessDefinition(Builder<S, E> builder) {
        name = builder.name;
        events = builder.events;
        initial = builder.initial;
        streamPrefixes = List.copyOf(builder.streamPrefixes);
        inputs = List.copyOf(builder.inputs);
        handlers = List.copyOf(builder.handlers);
    }

    /// {@return a builder for the definition of a process}
    ///
    /// @param <S> the type of an instance's state
    /// @param <E> the sealed interface of its own events
    /// @param name 1 to 40 characters a-z, 0-9 and `-`, beginning with a letter. The names of its
    ///   streams begin with it and a slash
    /// @param initial the state before the first input
    /// @throws IllegalArgumentException if the name or the interface is invalid
    public static <S extends ProcessState<S, E>, E> Builder<S, E> builder(
            String name, Class<E> events, S initial) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "the name of a process is \"%s\", expected 1 to 40 characters a-z, 0-9 and -, beginning with a letter"
                            .formatted(name));
        }
        return new Builder<>(name, EventTypes.of(events).root(), initial);
    }

    /// {@return the name of the process}
    public String name() {
        return name;
    }

    /// {@return the state of an instance before its first input}
    public S initial() {
        return initial;
    }

    /// {@return the events and timers that the process decides on for an input, or for the event of
    /// a timer} It stores nothing.
    ///
    /// @throws IllegalArgumentException if the process takes no such input, or if the decision sets
    ///   a timer whose event it does not take
    public Changes<E> decide(S state, Object input) {
        Changes<E> changes =
                inputFor(input.getClass())
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        this
                                                + " has no decision for "
                                                + input.getClass().getName()))
                        .decide()
                        .apply(state, input);
        Objects.requireNonNull(changes, "a decision has returned null; return Changes.none()");
        for (TypedTimer<? extends E> timer : changes.timers()) {
            Class<?> type = timer.event().map(Object::getClass).orElse(null);
            if (type != null && inputFor(type).filter(it -> it.keyOf() == null).isEmpty()) {
                throw new IllegalArgumentException(
                        "%s sets timer %s, but has no decision for its event %s; add one with onTimer or @OnTimer"
                                .formatted(this, timer.name(), type.getName()));
            }
        }
        return changes;
    }

    Optional<Input<S, E>> inputFor(Class<?> record) {
        return inputs.stream().filter(input -> input.type().isAssignableFrom(record)).findFirst();
    }

    Class<E> events() {
        return events;
    }

    List<String> streamPrefixes() {
        return streamPrefixes;
    }

    List<Input<S, E>> inputs() {
        return inputs;
    }

    List<ProcessHandler<E>> handlers() {
        return handlers;
    }

    @Override
    public String toString() {
        return "process " + name;
    }

    /// Builds a [ProcessDefinition]. A decision returns the instance's new events and timers. It
    /// may be called several times for one input, so it must have no side effects. If it throws,
    /// the input is retried, and then its instance is parked.
    ///
    /// @param <S> the type of an instance's state
    /// @param <E> the sealed interface of its own events
    public static final class Builder<S extends ProcessState<S, E>, E> {
        private final String name;
        private final Class<E> events;
        private final S initial;
        private final List<String> streamPrefixes = new ArrayList<>();
        private final List<Input<S, E>> inputs = new ArrayList<>();
        private final List<ProcessHandler<E>> handlers = new ArrayList<>();

        private Builder(String name, Class<E> events, S initial) {
            this.name = name;
            this.events = events;
            this.initial = initial;
        }

        /// Takes inputs from the streams with this prefix. With several prefixes, a stream must
        /// match one of them. By default, inputs come from all streams. The prefixes cannot change
        /// once the process has run.
        ///
        /// @throws IllegalArgumentException if the prefix is empty
        public Builder<S, E> streamPrefix(String prefix) {
            if (prefix.isEmpty()) {
                throw new IllegalArgumentException(
                        "process " + name + " has an empty prefix; leave it out for all streams");
            }
            streamPrefixes.add(prefix);
            return this;
        }

        /// Adds a decision for a type of input, which is an event of another stream. The first
        /// input with a key starts the instance for that key.
        ///
        /// @param <I> a record of a sealed interface, or a sealed interface for all of its records
        /// @param keyOf returns the key of the instance, or null to pass over the event. Keys
        ///   become the names of streams, so keep personal data out of them. If it throws, or if
        ///   the event cannot be read, routing stops for all instances, so prefer
        ///   [#onInputByStream]
        /// @throws IllegalArgumentException if the class is neither a sealed interface nor a record
        ///   of one, or already has a decision
        public <I> Builder<S, E> onInput(
                Class<I> type,
                BiFunction<I, RecordedEvent, @Nullable String> keyOf,
                BiFunction<S, I, Changes<E>> decide) {
            return add(
                    type,
                    (input, recorded) -> keyOf.apply(type.cast(input.get()), recorded),
                    decide);
        }

        /// Adds a decision for a type of input whose instance key is part of its stream's name. The
        /// first input with a key starts the instance for that key. Unlike with [#onInput], these
        /// inputs are routed without being decoded, so one that cannot be decoded parks only its
        /// own instance.
        ///
        /// @param <I> a record of a sealed interface, or a sealed interface for all of its records
        /// @param keyAfter the prefix that precedes the key. With `order-` or `order-*`, the stream
        ///   `order-7` has the key `7`. Events of other streams are passed over. It does not
        ///   replace [#streamPrefix]
        /// @throws IllegalArgumentException if the class is neither a sealed interface nor a record
        ///   of one, or already has a decision
        public <I> Builder<S, E> onInputByStream(
                Class<I> type, String keyAfter, BiFunction<S, I, Changes<E>> decide) {
            String beginning = Prefixes.beginningOf(keyAfter);
            return add(
                    type,
                    (input, recorded) ->
                            recorded.stream().startsWith(beginning)
                                    ? recorded.stream().substring(beginning.length())
                                    : null,
                    decide);
        }

        /// Adds a decision for the events of the instance's own timers. Such an event is ignored if
        /// a decision has cancelled or replaced its timer since it fired.
        ///
        /// @param <T> a record or a sealed interface among the process's events
        /// @throws IllegalArgumentException if the class already has a decision
        public <T extends E> Builder<S, E> onTimer(
                Class<T> type, BiFunction<S, T, Changes<E>> decide) {
            return add(type, null, decide);
        }

        private <I> Builder<S, E> add(
                Class<I> type, @Nullable KeyFunction keyOf, BiFunction<S, I, Changes<E>> decide) {
            if (!EventTypes.hasFamily(type)) {
                throw new IllegalArgumentException(
                        "process %s takes %s, expected a sealed interface or a record of one"
                                .formatted(name, type.getName()));
            }
            EventTypes<I> added = EventTypes.of(type);
            for (Input<S, E> other : inputs) {
                for (String taken : EventTypes.of(other.type()).names()) {
                    if (added.names().contains(taken)) {
                        throw new IllegalArgumentException(
                                "process %s has two decisions for the type %s, in %s and %s"
                                        .formatted(
                                                name,
                                                taken,
                                                other.type().getName(),
                                                type.getName()));
                    }
                }
            }
            inputs.add(
                    new Input<>(
                            type, keyOf, (state, input) -> decide.apply(state, type.cast(input))));
            return this;
        }

        /// Adds a handler for events that the decisions have returned, once they are stored. The
        /// handlers of one event run in the order of these calls, and all are repeated if one
        /// fails.
        ///
        /// @param <T> a record or a sealed interface among the process's events
        public <T extends E> Builder<S, E> onEvent(Class<T> type, ProcessHandler<T> handler) {
            handlers.add((event, key, recorded) -> {
                if (type.isInstance(event)) {
                    handler.onEvent(type.cast(event), key, recorded);
                }
            });
            return this;
        }

        /// {@return the definition}
        ///
        /// @throws IllegalArgumentException without an [input][#onInput]
        public ProcessDefinition<S, E> build() {
            if (inputs.stream().allMatch(input -> input.keyOf() == null)) {
                throw new IllegalArgumentException(
                        "process " + name + " has no input; add one with onInput or @OnInput");
            }
            return new ProcessDefinition<>(this);
        }
    }
}
