package io.ridgeline.client;

import java.util.List;
import java.util.Optional;

/// The new state and events after a command that [Decisions#execute] has run.
///
/// @param <S> the type of the state
/// @param state the state after the command
/// @param events the events of the decision, as a read returns them. If the append is a
///   [duplicate][AppendResult#isDuplicate], their times and trace contexts are those of this call
/// @param append the result of the append, whose position others can wait for; empty if the command
///   has appended nothing, and knows no result of an earlier attempt
public record DecisionResult<S>(
        S state, List<RecordedEvent> events, Optional<AppendResult> append) {
    /// Creates a result with an unmodifiable copy of the list.
    public DecisionResult {
        events = List.copyOf(events);
    }
}
