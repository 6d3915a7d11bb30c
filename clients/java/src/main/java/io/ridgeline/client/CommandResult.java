package io.ridgeline.client;

import java.util.List;
import java.util.Optional;

/// The new state and events after a command that [Aggregates#execute] has run.
///
/// @param <S> the type of the state
/// @param aggregate the state after the command
/// @param events the events that the command has stored. For a repeat, they are those of its first
///   attempt, unless these are trimmed
/// @param append the result of the append, whose position others can wait for; empty if the command
///   has appended nothing, and knows no result of an earlier attempt
/// @param isRepeat whether an earlier attempt with the same command id has taken effect
public record CommandResult<S>(
        Aggregate<S> aggregate,
        List<RecordedEvent> events,
        Optional<AppendResult> append,
        boolean isRepeat) {
    /// Creates a result with an unmodifiable copy of the list.
    public CommandResult {
        events = List.copyOf(events);
    }
}
