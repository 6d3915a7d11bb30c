package io.ridgeline.spring.elsewhere;

import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.client.RecordedEvent;

/// Has a handler that a proxy in another package cannot override.
public abstract class PackagePrivateHandler {
    @ConsumerGroup(name = "g")
    void on(RecordedEvent event) {}
}
