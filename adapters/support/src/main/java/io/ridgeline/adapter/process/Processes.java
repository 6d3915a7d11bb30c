package io.ridgeline.adapter.process;

import io.ridgeline.adapter.GroupMethod;
import io.ridgeline.adapter.ProcessClass;
import io.ridgeline.client.process.ProcessDefinition;
import io.ridgeline.client.process.ProcessState;

/// The processes of an application, as a bean. Thread-safe.
public interface Processes {
    /// {@return the state of an instance after the inputs that it has decided on so far} It is the
    /// initial one for an unknown key. Blocks.
    ///
    /// @param <S> the type of the state
    /// @param state the [class][ProcessManager#state] that names the process
    /// @throws IllegalArgumentException unless exactly one process has that class, as before the
    ///   application has started
    <S extends ProcessState<S, ?>> S load(Class<S> state, String key);

    /// {@return the definition of an object with [ProcessManager], for a
    /// [io.ridgeline.client.testing.ProcessFixture]} It needs no application.
    ///
    /// @param <S> the type of the state
    /// @param <E> the sealed interface of the process's events
    /// @throws IllegalArgumentException if its class is invalid, or has another state
    static <S extends ProcessState<S, E>, E> ProcessDefinition<S, E> definitionOf(
            Object manager, Class<S> state) {
        return new ProcessClass(manager.getClass())
                .define(state, (method, arguments) -> GroupMethod.call(manager, method, arguments));
    }
}
