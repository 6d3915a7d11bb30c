package io.ridgeline.client;

import io.ridgeline.client.internal.Failure;

/// An event id is already used for another event of the partition key, or only some ids of the
/// transaction exist. Repeating the append cannot help: correct how the application creates its
/// event ids.
public final class EventIdConflictException extends RidgelineException {
    EventIdConflictException(Failure failure) {
        super(failure);
    }
}
