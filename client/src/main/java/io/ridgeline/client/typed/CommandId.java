package io.ridgeline.client.typed;

import io.ridgeline.client.EventIdConflictException;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;

/// The id of a command, from which the ids of its events follow.
record CommandId(String text) {
    CommandId {
        if (text.isBlank()) {
            throw new IllegalArgumentException("the id of a command is blank");
        }
    }

    /// {@return the id of an event} Stored ids depend on this derivation. It is unambiguous, since
    /// the name of a stream has no line break.
    ///
    /// @param place that of the event in the command, from 0
    UUID eventId(String stream, int place) {
        return UUID.nameUUIDFromBytes(
                (place + "\n" + stream + "\n" + text).getBytes(StandardCharsets.UTF_8));
    }

    /// Runs a command. A repeat decides on a later state, so it can be refused, or have other
    /// events. Neither counts if the first event exists.
    ///
    /// @param partitionKey empty for the stream
    /// @param load returns the latest state
    <S, E> TypedResult<S, E> runOnce(
            RidgelineClient client,
            String stream,
            String partitionKey,
            Supplier<TypedResult<S, E>> command,
            Supplier<S> load) {
        try {
            return command.get();
        } catch (RuntimeException e) {
            boolean isRefusal = !(e instanceof RidgelineException);
            String key = partitionKey.isEmpty() ? stream : partitionKey;
            // A refusal has followed a linearizable read, so the lookup is as new as that.
            if (e instanceof EventIdConflictException
                    || (isRefusal && client.get(eventId(stream, 0), key).isPresent())) {
                return new TypedResult<>(load.get(), List.of(), Optional.empty());
            }
            throw e;
        }
    }
}
