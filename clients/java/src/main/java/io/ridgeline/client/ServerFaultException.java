package io.ridgeline.client;

import io.ridgeline.client.internal.Failure;

/// The server has damaged data or a bug, or its answer is malformed.
public final class ServerFaultException extends RidgelineException {
    ServerFaultException(Failure failure) {
        super(failure);
    }
}
