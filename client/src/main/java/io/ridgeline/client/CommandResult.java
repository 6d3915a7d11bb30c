package io.ridgeline.client;

import java.util.List;
import java.util.Optional;

/// The result of [Aggregates#execute].
///
/// @param <S> the type of the state
/// @param aggregate the state after the command
/// @param events the events that the command has appended, as a read returns them; none if it
///   decided on none, or if an earlier call has appended the same events
/// @param append the result of the append, whose position others can wait for; empty if the command
///   decided on no events and no timers
public record CommandResult<S>(
        Aggregate<S> aggregate, List<RecordedEvent> events, Optional<AppendResult> append) {
    /// Copies the list.
    public CommandResult {
        events = List.copyOf(events);
    }
}
