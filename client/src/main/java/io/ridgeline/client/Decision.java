package io.ridgeline.client;

import io.ridgeline.client.internal.TypedFold;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The outcome of one call of an application's decision. Typed events are applied at once, so a
/// failure to apply them refuses the command before anything is stored.
final class Decision<S> {
    private final BiFunction<S, RecordedEvent, S> evolve;
    private final Predicate<EventData> isApplied;
    private S state;
    private List<EventData> events = List.of();
    private List<TimerChange> timers = List.of();
    private @Nullable RuntimeException refusal;

    /// Calls the decision.
    ///
    /// @param isApplied whether a new event belongs to the state
    Decision(
            S seen,
            Function<S, EventsAndTimers> decide,
            BiFunction<S, RecordedEvent, S> evolve,
            Predicate<EventData> isApplied) {
        this.evolve = evolve;
        this.isApplied = isApplied;
        state = seen;
        try {
            EventsAndTimers decided = decide.apply(seen);
            if (evolve instanceof TypedFold<S> typed) {
                for (EventData event : decided.events()) {
                    state = isApplied.test(event) ? typed.applyUnsent(state, event) : state;
                }
            }
            events = decided.events();
            timers = decided.timers();
        } catch (RuntimeException e) {
            refusal = e;
        }
    }

    /// {@return the events to append; none for a refusal}
    List<EventData> events() {
        return events;
    }

    /// {@return whether there is nothing to append, as after a refusal}
    boolean isEmpty() {
        return events.isEmpty() && timers.isEmpty();
    }

    /// Adds the events and the timers to an append, with the ids of the command if it has one.
    void addTo(Append append, Source.OneStream source, @Nullable CommandId command) {
        AppendedEvents.addTimed(
                command == null ? events : command.identify(source, events), append);
        for (int i = 0; i < timers.size(); i++) {
            // Beside events, the ids of timers follow from the first one.
            append.timer(
                    command == null || !events.isEmpty()
                            ? timers.get(i)
                            : command.identify(source, timers.get(i), i));
        }
    }

    /// {@return whether the decision has refused a command that has already taken effect} A repeat
    /// decides on a later state than the first attempt.
    ///
    /// @throws RuntimeException any other refusal
    boolean isRefusedRepeat(
            RidgelineClient client, Source.OneStream source, @Nullable CommandId command) {
        if (refusal != null && (command == null || !command.hasTakenEffect(client, source))) {
            throw refusal;
        }
        return refusal != null;
    }

    /// {@return the state after the events}
    ///
    /// @param recorded the events as they were stored
    S stateAfter(List<RecordedEvent> recorded) {
        S after = state;
        if (!(evolve instanceof TypedFold)) {
            for (int i = 0; i < recorded.size(); i++) {
                after =
                        isApplied.test(events.get(i))
                                ? evolve.apply(after, recorded.get(i))
                                : after;
            }
        }
        return after;
    }
}
