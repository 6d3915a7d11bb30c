package io.ridgeline.it.modelbased.expected;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/// All timers that were ever set, and which of them have ended.
public final class Timers {
    /// A timer as it was set.
    ///
    /// @param person the value of its only tag; empty for no tag
    public record Timer(StreamId stream, String name, UUID id, String type, String person) {
        /// {@return its event}
        ///
        /// @param secret a text that is stored nowhere
        public Event toEvent(long version, UUID eventId, String secret) {
            return new Event(stream, version, eventId, type, person, secret, Event.OF_TIMER);
        }
    }

    private final Events events;
    private final List<Timer> set = new ArrayList<>();
    private final Set<Timer> ended = new HashSet<>();
    private final Set<Timer> erased = new HashSet<>();

    Timers(Events events) {
        this.events = events;
    }

    void copyFrom(Timers other) {
        set.addAll(other.set);
        ended.addAll(other.ended);
        eraseLike(other);
    }

    /// Applies the erasures of a later state, as a restore does.
    public void eraseLike(Timers later) {
        erased.addAll(later.erased);
    }

    public void set(Timer timer) {
        set.stream()
                .filter(each -> each.stream.equals(timer.stream) && each.name.equals(timer.name))
                .forEach(ended::add);
        set.add(timer);
    }

    public void end(Timer timer) {
        ended.add(timer);
    }

    void erase(Erasure erasure) {
        set.stream()
                .filter(each -> erasure.selects(each.toEvent(0, each.id, "")))
                .forEach(erased::add);
    }

    public List<Timer> pending() {
        return set.stream()
                .filter(each -> !ended.contains(each) && !erased.contains(each))
                .filter(each -> !events.hasTombstone(each.stream))
                .toList();
    }
}
