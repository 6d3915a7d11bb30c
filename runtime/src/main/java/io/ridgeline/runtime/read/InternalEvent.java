package io.ridgeline.runtime.read;

import com.google.protobuf.ByteString;
import io.ridgeline.spi.event.Events;
import java.util.UUID;

/// An event of a stream that the node keeps for itself.
public record InternalEvent(long version, UUID id, String type, ByteString data) {
    /// {@return a copy of a stored event}
    public static InternalEvent of(Events event) {
        return new InternalEvent(
                event.version(), event.id(), event.type(), ByteString.copyFrom(event.data()));
    }
}
