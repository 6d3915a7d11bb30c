package io.ridgeline.client;

import io.ridgeline.client.internal.Failure;

/// The request was refused, and nothing happened.
///
/// The [code][RidgelineException#code] says whether to try again later, as after
/// [ErrorCode#QUORUM_UNAVAILABLE], [ErrorCode#OVERLOADED] or [ErrorCode#UNAVAILABLE]. Some codes
/// need another remedy: for example, use another stream after [ErrorCode#STREAM_DELETED], check the
/// addresses after [ErrorCode#WRONG_CLUSTER], and finish the upgrade after
/// [ErrorCode#UPGRADE_REQUIRED].
public final class RefusedException extends RidgelineException {
    RefusedException(Failure failure) {
        super(failure);
    }
}
