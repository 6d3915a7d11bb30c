package io.ridgeline.engine.group.dispatch;

import io.ridgeline.engine.order.LogMerge;
import io.ridgeline.spi.event.StreamKey;
import java.util.function.Supplier;

/// The events of a group after some ordinal, in the cluster order.
public interface EventFeed {
    /// Receives events.
    interface Sink {
        /// Takes the next event.
        ///
        /// @param payload encodes the event for the member; valid only during the call
        /// @return false to pause
        boolean accept(StreamKey stream, long version, long ordinal, Supplier<byte[]> payload);
    }

    /// Passes on the events that are due. Unless it has yielded, the driver calls
    /// [Dispatcher#onEvents] when there may be more.
    ///
    /// @param goal an ordinal that the feed must reach even without events; −1 for none
    LogMerge.Pause read(Sink sink, long goal);

    /// {@return the ordinal up to which all events were passed on}
    long reached();

    void close();
}
