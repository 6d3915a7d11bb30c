package io.ridgeline.client;

import io.ridgeline.client.internal.Failure;

/// The write may or may not have taken effect. Repeat it with the same event ids and partition key,
/// for example by sending the same [Append] again: it takes effect once.
public final class IndeterminateException extends RidgelineException {
    IndeterminateException(Failure failure) {
        super(failure);
    }
}
