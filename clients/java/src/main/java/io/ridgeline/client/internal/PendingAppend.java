package io.ridgeline.client.internal;

import io.ridgeline.client.ErrorCode;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/// A transaction that has been submitted and has no final result yet. After submission, all fields
/// belong to the event loop.
public abstract class PendingAppend<R> extends CompletableFuture<R> {
    final EncodedAppend encoded;
    final int slot;
    final long deadlineNanos;

    /// The one submitted just before, while both wait in the [AppendQueue].
    @Nullable PendingAppend<?> below;

    /// Whether later ones of its slot may have to wait for it: see [SendOrder].
    boolean isUnderWay;

    /// Whether it has its final result.
    boolean settled;

    /// Whether an earlier attempt may have taken effect.
    boolean maybeDone;

    int attempts;

    /// The number of connections that were lost while it waited for an answer.
    int lostConnections;

    /// When the current attempt was sent; 0 if it was not.
    long sentNanos;

    @Nullable Failure lastFailure;

    /// A transaction to submit.
    ///
    /// @param slot the slot of its partition key
    /// @param deadlineNanos when to give up, by [System#nanoTime]
    protected PendingAppend(EncodedAppend encoded, int slot, long deadlineNanos) {
        this.encoded = encoded;
        this.slot = slot;
        this.deadlineNanos = deadlineNanos;
    }

    /// {@return whether it may have to wait again, which would hold up the answers of a shared
    /// call}
    final boolean hasMetLock() {
        return lastFailure != null && lastFailure.code() == ErrorCode.LOCKED;
    }

    final int sizeBytes() {
        return encoded.bytes().length;
    }

    /// Takes the final result. Called once, on the event loop.
    ///
    /// @param message contains an `AppendResponse` at the given place
    protected abstract void onAppended(byte[] message, int offset, int length);

    /// Takes the final failure. Called once, on the event loop.
    protected abstract void onFailed(Failure failure);

    /// {@return whether a conflict on a stream can never go away, so that no copy of this
    /// transaction that is still on its way can take effect}
    protected abstract boolean isLastingConflict(String stream, long currentVersion);
}
