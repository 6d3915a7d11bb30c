package io.ridgeline.adapter.process;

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
}
