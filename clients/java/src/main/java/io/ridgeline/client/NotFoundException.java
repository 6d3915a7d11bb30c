package io.ridgeline.client;

import io.ridgeline.client.internal.Failure;

/// The event, partition, consumer group, schema or other object that the request names does not
/// exist.
public final class NotFoundException extends RidgelineException {
    NotFoundException(Failure failure) {
        super(failure);
    }
}
