package io.ridgeline.adapter.process.testing;

import io.ridgeline.adapter.GroupMethod;
import io.ridgeline.adapter.ProcessClass;
import io.ridgeline.client.process.ProcessDefinition;
import io.ridgeline.client.process.ProcessState;

/// Turns objects with [io.ridgeline.adapter.process.ProcessManager] into definitions.
public final class ProcessManagers {
    private ProcessManagers() {}

    /// {@return the definition of a process manager, for a
    /// [io.ridgeline.client.testing.ProcessFixture]} It needs no application.
    ///
    /// @param <S> the type of the state
    /// @param <E> the sealed interface of the process's events
    /// @throws IllegalArgumentException if its class is invalid, or has another state
    public static <S extends ProcessState<S, E>, E> ProcessDefinition<S, E> definitionOf(
            Object manager, Class<S> state) {
        return new ProcessClass(manager.getClass())
                .define(state, (method, arguments) -> GroupMethod.call(manager, method, arguments));
    }
}
