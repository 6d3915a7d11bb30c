package io.ridgeline.client;

import io.ridgeline.client.internal.Failure;

/// The request is invalid: malformed, too large, or with a position from another history.
public final class InvalidRequestException extends RidgelineException {
    InvalidRequestException(Failure failure) {
        super(failure);
    }
}
