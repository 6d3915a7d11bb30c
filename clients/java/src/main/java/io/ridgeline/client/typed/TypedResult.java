package io.ridgeline.client.typed;

import io.ridgeline.client.AppendResult;
import io.ridgeline.client.Position;
import java.util.List;
import java.util.Optional;

/// The result of a command with typed events.
///
/// @param <S> the type of the state
/// @param <E> the sealed interface of the events
/// @param state the state after the command
/// @param events the events that the command has stored. For a repeat, they are those of its first
///   attempt, unless these are trimmed
/// @param append the result of the append, whose position others can wait for; empty if the command
///   has appended nothing, and knows no result of an earlier attempt
/// @param isRepeat whether an earlier attempt with the same command id has taken effect
public record TypedResult<S, E>(
        S state, List<E> events, Optional<AppendResult> append, boolean isRepeat) {
    /// Creates a result with an unmodifiable copy of the list.
    public TypedResult {
        events = List.copyOf(events);
    }

    /// {@return the position of the command's append, for [io.ridgeline.client.Group#await]}
    /// Without an append, it is [Position#START], which makes the caller wait for all earlier
    /// events.
    public Position position() {
        return append.map(AppendResult::position).orElse(Position.START);
    }
}
