package io.ridgeline.client.process;

/// The state of one instance of a process. It must be immutable, so make it a record.
///
/// @param <S> the implementing type
/// @param <E> the sealed interface of the process's own events
public interface ProcessState<S extends ProcessState<S, E>, E> {
    /// {@return the state after an event that a decision has returned} It never gets the event of a
    /// timer, which is an input.
    S apply(E event);

    /// {@return whether the instance has ended} The decision that leads to such a state also
    /// cancels all timers of the instance, and later inputs are ignored.
    boolean hasEnded();
}
