package io.ridgeline.client;

import io.ridgeline.client.internal.TypedFold;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The outcome of one call of an application's decision. Typed events are applied at once, so a
/// failure to apply them refuses the command before anything is stored.
final class Decision<S> {
    private final BiFunction<S, RecordedEvent, S> evolve;
    private final Predicate<EventData> isApplied;
    private final CommandOptions command;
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
            Predicate<EventData> isApplied,
            CommandOptions command) {
        this.command = command;
        this.evolve = evolve;
        this.isApplied = isApplied;
        state = seen;
        try {
            EventsAndTimers decided = decide.apply(seen);
            List<EventData> all =
                    decided.events().stream()
                            .map(event -> event.adding(command.metadata()))
                            .toList();
            if (evolve instanceof TypedFold<S> typed) {
                for (EventData event : all) {
                    state = isApplied.test(event) ? typed.applyUnsent(state, event) : state;
                }
            }
            events = all;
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
    void addTo(Append append, String stream) {
        CommandId id = command.id();
        IntFunction<UUID> ids = id == null ? null : id.ofCommand(stream);
        Instant now = append.connection().now();
        for (int i = 0; i < events.size(); i++) {
            EventData event = AppendedEvents.timed(events.get(i), now);
            append.event(ids == null ? event : event.withId(ids.apply(i)));
        }
        for (int i = 0; i < timers.size(); i++) {
            // Beside events, the ids of timers follow from the first one.
            TimerChange timer = timers.get(i);
            append.timer(
                    ids == null || !events.isEmpty() ? timer : timer.withId(ids.apply(i)),
                    command.metadata());
        }
    }

    /// {@return the events of an earlier attempt that has taken effect, for a decision that is
    /// [empty][#isEmpty]} A repeat decides on a later state than the first attempt.
    ///
    /// @throws RuntimeException the refusal of a command that is no repeat
    Optional<List<RecordedEvent>> firstAttempt(EventCalls client, Source.OneStream source) {
        CommandId id = command.id();
        Optional<List<RecordedEvent>> first =
                id == null ? Optional.empty() : id.firstAttempt(client, source);
        if (refusal != null && first.isEmpty()) {
            throw refusal;
        }
        return first;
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
