package io.ridgeline.runtime.call;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.spi.storage.StorageException;
import org.jboss.logging.Logger;

/// Turns anything that a read throws into the error for its caller, so that it does not affect
/// other reads on the thread.
public final class ReadFailures {
    private static final Logger LOG = Logger.getLogger(ReadFailures.class);

    private ReadFailures() {}

    /// {@return the error for the caller} Logs failures that concern the operator.
    public static Refusal report(Throwable failure) {
        if (failure instanceof RefusedException refused) {
            return refused.refusal();
        }
        if (failure instanceof StorageException storage) {
            if (storage.kind() != StorageException.Kind.REMOVED) {
                LOG.warnf("cannot read events: %s", storage.getMessage());
            }
            return Refusal.storageFailed(storage);
        }
        LOG.error("internal error while reading", failure);
        return Refusal.of(ErrorCode.INTERNAL, "internal error: " + failure);
    }
}
