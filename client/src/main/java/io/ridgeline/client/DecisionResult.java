package io.ridgeline.client;

import java.util.List;
import java.util.Optional;

/// The result of [Decisions#execute].
///
/// @param <S> the type of the state
/// @param state the state after the command
/// @param events the events of the decision, as a read returns them. If the append is a
///   [duplicate][AppendResult#isDuplicate], their times and trace contexts are those of this call
/// @param append the result of the append, whose position others can wait for; empty if the command
///   decided on no events and no timers
public record DecisionResult<S>(
        S state, List<RecordedEvent> events, Optional<AppendResult> append) {
    /// Copies the list.
    public DecisionResult {
        events = List.copyOf(events);
    }
}
