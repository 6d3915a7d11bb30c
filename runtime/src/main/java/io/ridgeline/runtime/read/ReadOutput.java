package io.ridgeline.runtime.read;

import com.google.protobuf.MessageLite;
import io.ridgeline.runtime.wire.ProtoOutput;
import io.ridgeline.spi.event.Events;

/// Takes the responses of a [Reading].
interface ReadOutput {
    /// {@return the approximate size of a page to read from the storage}
    int pageBytes();

    /// Asks for room for an event. Without it, the reading ends its step, and takes no other.
    boolean reserve(Events event);

    /// {@return the current response, to which the next event is written}
    ProtoOutput response();

    /// Notes that an event was written.
    ///
    /// @return whether the step may go on
    boolean onWritten();

    /// Adds a response without events, after the events so far.
    void send(MessageLite response);
}
