package io.ridgeline.client.process;

import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.internal.MetadataFields;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/// The state of an instance, together with the facts from its [DecisionRecord]s.
///
/// @param lastInput the version in the inbox of the last input that was decided; -1 for none
/// @param timers the version of the record that has set each timer, until a decision ends it
record Instance<S extends ProcessState<S, E>, E>(
        S state, long lastInput, Map<String, Long> timers, boolean hasEnded) {
    private static final String TIMER_NAME = "$timer";

    static <S extends ProcessState<S, E>, E> Instance<S, E> before(S initial) {
        return new Instance<>(initial, -1, Map.of(), false);
    }

    /// {@return the name of the timer that has appended an event; empty for other events}
    static Optional<String> timerOf(RecordedEvent event) {
        return MetadataFields.read(event.metadata()).map(members -> members.get(TIMER_NAME));
    }

    /// {@return whether a decision has returned an event of an instance's stream} The event of a
    /// timer is left out, since earlier inputs may still wait in the inbox.
    static boolean isDecided(RecordedEvent event) {
        return !event.type().equals(DecisionRecord.TYPE) && timerOf(event).isEmpty();
    }

    /// @param decode returns the record of an event that a decision has returned
    Instance<S, E> after(Function<RecordedEvent, Optional<E>> decode, RecordedEvent event) {
        if (!event.type().equals(DecisionRecord.TYPE)) {
            return Optional.of(event)
                    .filter(Instance::isDecided)
                    .flatMap(decode)
                    .map(it -> new Instance<S, E>(state.apply(it), lastInput, timers, hasEnded))
                    .orElse(this);
        }
        DecisionRecord decision = DecisionRecord.decode(event);
        Map<String, Long> pending = new HashMap<>(timers);
        decision.timersEnded().forEach(pending::remove);
        decision.timersSet().forEach(name -> pending.put(name, event.version()));
        return new Instance<>(state, decision.input(), Map.copyOf(pending), decision.hasEnded());
    }

    /// {@return whether no decision has cancelled or replaced a timer since it has fired}
    ///
    /// @param version that of the timer's event
    boolean awaits(String timer, long version) {
        return timers.getOrDefault(timer, Long.MAX_VALUE) < version;
    }

    /// {@return whether an input is still to be decided}
    boolean takes(long input) {
        return !hasEnded && input > lastInput;
    }
}
