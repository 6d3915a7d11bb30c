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

    /// The transaction that ends an instance must have room to cancel them all.
    private static final int TIMERS_MAX = 500;

    private final String name;
    private final Class<E> events;
    private final S initial;
    private final List<String> streamPrefixes;
    private final List<Input<S, E>> inputs;
    private final List<ProcessHandler.WithDelivery<E>> handlers;
    private final List<String> handledTypes;
    private final List<String> withdrawn;
    private final List<String> withdrawnPrefixes;

    /// Finds the instance of an input.
    interface KeyFunction {
        /// {@return the key; null to pass over the input}
        ///
        /// @param record reads the input, and throws if that fails
        @Nullable String apply(Supplier<Object> record, RecordedEvent recorded);
    }

    /// @param keyOf null for the event of a timer
    /// @param keyAfter empty unless the key is in the name of the stream
    record Input<T, F>(
            Class<?> type,
            @Nullable KeyFunction keyOf,
            String keyAfter,
            BiFunction<T, Object, Changes<F>> decide) {}

    private ProcessDefinition(Builder<S, E> builder) {
        name = builder.name;
        events = builder.events;
        initial = builder.initial;
        streamPrefixes = List.copyOf(builder.streamPrefixes);
        inputs = List.copyOf(builder.inputs);
        handlers = List.copyOf(builder.handlers);
        handledTypes = List.copyOf(builder.handledTypes);
        withdrawn = List.copyOf(builder.withdrawn);
        withdrawnPrefixes = List.copyOf(builder.withdrawnPrefixes);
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

    /// {@return whether the process takes a record as the event of a timer}
    public boolean isTimer(Object input) {
        return inputFor(input.getClass()).filter(it -> it.keyOf() == null).isPresent();
    }

    /// Checks that an instance may have a number of pending timers.
    ///
    /// @throws IllegalStateException if they are too many
    public void requireRoom(int pendingTimers) {
        if (pendingTimers > TIMERS_MAX) {
            throw new DecisionException(
                    "an instance of %s would have %d pending timers, expected at most %d"
                            .formatted(this, pendingTimers, TIMERS_MAX));
        }
    }

    Optional<Input<S, E>> inputFor(Class<?> record) {
        return inputs.stream().filter(input -> input.type().isAssignableFrom(record)).findFirst();
    }

    /// {@return the sealed interface of its own events}
    public Class<E> events() {
        return events;
    }

    List<String> streamPrefixes() {
        return streamPrefixes;
    }

    List<Input<S, E>> inputs() {
        return inputs;
    }

    List<ProcessHandler.WithDelivery<E>> handlers() {
        return handlers;
    }

    List<String> handledTypes() {
        return handledTypes;
    }

    List<String> withdrawn() {
        return withdrawn;
    }

    /// {@return the beginnings of the withdrawn prefixes}
    List<String> withdrawnPrefixes() {
        return withdrawnPrefixes;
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
        private final List<ProcessHandler.WithDelivery<E>> handlers = new ArrayList<>();
        private final List<String> handledTypes = new ArrayList<>();
        private final List<String> withdrawn = new ArrayList<>();
        private final List<String> withdrawnPrefixes = new ArrayList<>();

        private Builder(String name, Class<E> events, S initial) {
            this.name = name;
            this.events = events;
            this.initial = initial;
        }

        /// Takes inputs from the streams with this prefix. With several prefixes, a stream must
        /// match one of them. By default, inputs come from all streams. With `*/box-`, they come
        /// from the boxes of all tenants. A later release may add and remove prefixes.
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
        /// input with a key starts the instance for that key. One of the process's own events can
        /// be the input of another instance, but never of the one that has decided on it.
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
                    "",
                    decide);
        }

        /// Adds a decision for a type of input whose instance key is part of its stream's name. The
        /// first input with a key starts the instance for that key. Unlike with [#onInput], these
        /// inputs are routed without being decoded, so one that cannot be decoded parks only its
        /// own instance.
        ///
        /// @param <I> a record of a sealed interface, or a sealed interface for all of its records
        /// @param keyAfter the prefix that precedes the key. With `order-` or `order-*`, the stream
        ///   `order-7` has the key `7`. With `*/box-`, the stream `acme/box-1` has the key
        ///   `acme/1`. Events of other streams are passed over. It does not replace [#streamPrefix]
        /// @throws IllegalArgumentException if the class is neither a sealed interface nor a record
        ///   of one, or already has a decision
        public <I> Builder<S, E> onInputByStream(
                Class<I> type, String keyAfter, BiFunction<S, I, Changes<E>> decide) {
            String beginning = Prefixes.beginningOf(keyAfter);
            return add(
                    type,
                    (input, recorded) -> keyAfter(beginning, recorded.stream()),
                    Prefixes.of(beginning),
                    decide);
        }

        /// The key keeps the tenant, since tenants may use the same ids.
        private static @Nullable String keyAfter(String beginning, String stream) {
            int end = Prefixes.indexAfter(beginning, stream);
            if (end < 0) {
                return null;
            }
            int tenantEnd = Prefixes.hasAnyTenant(beginning) ? stream.indexOf('/') + 1 : 0;
            return stream.substring(0, tenantEnd) + stream.substring(end);
        }

        /// Adds a decision for the events of the instance's own timers. Such an event is ignored if
        /// a decision has cancelled or replaced its timer since it fired.
        ///
        /// @param <T> a record or a sealed interface among the process's events
        /// @throws IllegalArgumentException if the class already has a decision
        public <T extends E> Builder<S, E> onTimer(
                Class<T> type, BiFunction<S, T, Changes<E>> decide) {
            return add(type, null, "", decide);
        }

        private <I> Builder<S, E> add(
                Class<I> type,
                @Nullable KeyFunction keyOf,
                String keyAfter,
                BiFunction<S, I, Changes<E>> decide) {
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
                            type,
                            keyOf,
                            keyAfter,
                            (state, input) -> decide.apply(state, type.cast(input))));
            return this;
        }

        /// Adds a handler for events that the decisions have returned, once they are stored. The
        /// handlers of one event run in the order of these calls, and all are repeated if one
        /// fails.
        ///
        /// @param <T> a record or a sealed interface among the process's events
        public <T extends E> Builder<S, E> onEvent(Class<T> type, ProcessHandler<T> handler) {
            return onEvent(
                    type,
                    (event, key, recorded, delivery) -> handler.onEvent(event, key, recorded));
        }

        /// Adds a handler that also gets the number of its attempt. See [#onEvent(Class,
        /// ProcessHandler)].
        ///
        /// @param <T> a record or a sealed interface among the process's events
        public <T extends E> Builder<S, E> onEvent(
                Class<T> type, ProcessHandler.WithDelivery<T> handler) {
            handledTypes.addAll(EventTypes.of(type).names());
            handlers.add((event, key, recorded, delivery) -> {
                if (type.isInstance(event)) {
                    handler.onEvent(type.cast(event), key, recorded, delivery);
                }
            });
            return this;
        }

        /// Gives up a type of input or timer that an earlier release takes. Once that release has
        /// stopped, the process does not wait for it, and ignores such events even if they are
        /// routed already, and such timers when they fire. Use it to undo a release for good. A
        /// release that starts later may take the type again.
        ///
        /// @param type the stored type, which is by default the simple name of the record
        public Builder<S, E> withdraw(String type) {
            withdrawn.add(type);
            return this;
        }

        /// Gives up the inputs that an earlier release takes from the streams with a prefix, as
        /// [#withdraw] does for a type. The inputs that this release selects are not affected.
        ///
        /// @param prefix as for [#streamPrefix]; `*` for all streams
        /// @throws IllegalArgumentException if the prefix is empty, or ends with a space
        public Builder<S, E> withdrawPrefix(String prefix) {
            if (prefix.isEmpty()) {
                throw new IllegalArgumentException(
                        "process " + name + " withdraws an empty prefix; write * for all streams");
            }
            withdrawnPrefixes.add(Prefixes.beginningOf(prefix));
            return this;
        }

        /// {@return the definition}
        ///
        /// @throws IllegalArgumentException without an [input][#onInput], if it takes a type or a
        ///   prefix that is withdrawn, or if it could mistake a record for one of the same type in
        ///   another input's sealed interface
        public ProcessDefinition<S, E> build() {
            if (inputs.stream().allMatch(input -> input.keyOf() == null)) {
                throw new IllegalArgumentException(
                        "process " + name + " has no input; add one with onInput or @OnInput");
            }
            for (String beginning : Prefixes.beginningsOf(streamPrefixes)) {
                if (withdrawnPrefixes.contains(beginning)) {
                    throw new IllegalArgumentException(
                            "process %s both takes and withdraws the prefix %s; remove one of them"
                                    .formatted(name, Prefixes.of(beginning)));
                }
            }
            for (Input<S, E> input : inputs) {
                EventTypes<?> taken = EventTypes.of(input.type());
                for (String type : taken.names()) {
                    if (withdrawn.contains(type)) {
                        throw new IllegalArgumentException(
                                "process %s both takes and withdraws the type %s; remove one of them"
                                        .formatted(name, type));
                    }
                    requireNoTwin(input, type, taken.recordOf(type).orElseThrow());
                }
            }
            return new ProcessDefinition<>(this);
        }

        /// A stored event has only its type, and its stream, to say which record it is.
        private void requireNoTwin(Input<S, E> input, String type, Class<?> record) {
            for (Input<S, E> other : inputs) {
                if (input.keyOf() == null || other.keyOf() == null || areApart(input, other)) {
                    continue;
                }
                Class<?> family = EventTypes.familyOf(other.type(), declared -> false);
                Class<?> twin = EventTypes.of(family).recordOf(type).orElse(record);
                // The process's own events are known by their streams.
                if (twin != record && !events.isAssignableFrom(twin)) {
                    throw new IllegalArgumentException(
                            "process %s takes %s, and would also decide on each %s as one, since both have the type %s. Give one of them another with @EventType, or select the input by its stream, with onInputByStream or keyAfter"
                                    .formatted(name, record.getName(), twin.getName(), type));
                }
            }
        }

        /// {@return whether an input is limited to streams in which the other is not expected}
        private boolean areApart(Input<S, E> input, Input<S, E> other) {
            String own = Prefixes.withoutStar(input.keyAfter());
            String others = Prefixes.withoutStar(other.keyAfter());
            return !own.isEmpty()
                    && (others.isEmpty() || !(own.startsWith(others) || others.startsWith(own)));
        }
    }
}
