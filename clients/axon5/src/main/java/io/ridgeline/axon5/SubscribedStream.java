package io.ridgeline.axon5;

import io.ridgeline.adapter.SubscriptionBuffer;
import io.ridgeline.client.KeyOffsets;
import java.util.Optional;
import org.axonframework.messaging.eventhandling.EventMessage;

/// The endless stream of an event processor. It never blocks.
final class SubscribedStream extends EntryStream {
    private final SubscriptionBuffer buffer;
    private final KeyOffsets offsets;

    SubscribedStream(SubscriptionBuffer buffer, KeyOffsets offsets) {
        this.buffer = buffer;
        this.offsets = offsets;
    }

    @Override
    Optional<Entry<EventMessage>> fetch() {
        return buffer.poll().map(event -> StorageFormat.decode(event, offsets));
    }

    @Override
    public void setCallback(Runnable callback) {
        buffer.onChange(() -> {
            if (hasNextAvailable() || isCompleted()) {
                callback.run();
            }
        });
    }

    @Override
    public synchronized void close() {
        super.close();
        buffer.close();
    }
}
