package io.ridgeline.runtime.read;

import io.ridgeline.runtime.wire.StoredEvent;

/// Takes the results of a [Reading].
///
/// @param <N> the messages besides events
public interface ReadOutput<N> {
    /// {@return the approximate size of a page to read from the storage}
    int pageBytes();

    /// Takes an event.
    ///
    /// @return whether the step may go on
    boolean accept(StoredEvent event);

    /// {@return whether it has events that no checkpoint has followed yet}
    boolean hasOpenPage();

    /// Takes a message that follows the events so far.
    void send(N notice);
}
