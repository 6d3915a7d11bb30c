package io.ridgeline.client;

import io.ridgeline.client.internal.Failure;

/// The client could not log in, or its user lacks the right for the call. Nothing happened.
public final class AccessDeniedException extends RidgelineException {
    AccessDeniedException(Failure failure) {
        super(failure);
    }
}
