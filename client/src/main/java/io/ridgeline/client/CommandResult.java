package io.ridgeline.client;

import java.util.List;
import java.util.Optional;

/// The new state and events after a command that [Aggregates#execute] has run.
///
/// @param <S> the type of the state
/// @param aggregate the state after the command
/// @param events the events that the command has appended, as a read returns them; none if it
///   decided on none, or if an earlier call has appended the same events
/// @param append the result of the append, whose position others can wait for; empty if the command
///   has appended nothing, and knows no result of an earlier attempt
public record CommandResult<S>(
        Aggregate<S> aggregate, List<RecordedEvent> events, Optional<AppendResult> append) {
    /// Creates a result with an unmodifiable copy of the list.
    public CommandResult {
        events = List.copyOf(events);
    }
}
