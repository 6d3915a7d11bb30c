package io.ridgeline.client;

import java.util.List;

/// The events and timer changes that a decision returns to [Aggregates#executeWithTimers] or
/// [Decisions#executeWithTimers]. Both lists concern the stream of the command, take effect in one
/// transaction, and may be empty.
///
/// @param events the events to append
/// @param timers the timers to set or cancel, each at most once
public record EventsAndTimers(List<EventData> events, List<TimerChange> timers) {
    /// A decision that appends no events and changes no timers.
    public static final EventsAndTimers NONE = new EventsAndTimers(List.of(), List.of());

    /// Creates a decision with unmodifiable copies of the lists.
    public EventsAndTimers {
        events = List.copyOf(events);
        timers = List.copyOf(timers);
    }
}
