package io.ridgeline.runtime.read;

import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.wire.StoredEvent;
import org.jspecify.annotations.Nullable;

/// The side of a front in a read or subscription: it encodes the events, and sends them to its
/// client. One thread of the node calls it at a time, and that may be an event loop, so no method
/// may block.
///
/// @param <N> the messages besides events
public interface EventReceiver<N> {
    /// {@return whether the client has taken most of the responses} If not, the front must call
    /// [ReadTask#wake] once it has. Any thread may ask.
    boolean isReady();

    /// Encodes an event. [#onPage] follows on the same thread.
    ///
    /// @return the size of the page so far, in bytes
    int onEvent(StoredEvent event);

    /// Sends the events since the last page.
    ///
    /// @param checkpoint the opaque checkpoint after them; empty unless they are ordered
    /// @return the size of the page in bytes
    int onPage(String checkpoint);

    /// Sends a message that follows the pages so far.
    void onNotice(N notice);

    /// Ends the response. The front closes the [ReadTask] once its client has taken all, or left.
    ///
    /// @param failure null if the read is complete
    void onEnd(@Nullable Refusal failure);

    /// Breaks the response off, and drops its unread bytes, because other calls need the memory.
    /// Any thread may call it.
    void reset();
}
