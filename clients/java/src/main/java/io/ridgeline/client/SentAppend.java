package io.ridgeline.client;

import io.ridgeline.client.internal.EncodedAppend;
import io.ridgeline.client.internal.Failure;
import io.ridgeline.client.internal.PendingAppend;
import java.time.Duration;

/// An [Append] on its way. Completes with the result or the exception for the user.
class SentAppend extends PendingAppend {
    private final Append append;
    private final long sentNanos = System.nanoTime();

    SentAppend(Append append, EncodedAppend encoded, Duration defaultTimeout) {
        super(
                encoded,
                append.slot(),
                System.nanoTime() + append.timeoutOr(defaultTimeout).toNanos());
        this.append = append;
    }

    @Override
    protected final void onAppended(byte[] message, int offset, int length) {
        append.report(sentNanos, null);
        onResult(new AppendResult(append, message, offset, length));
    }

    void onResult(AppendResult result) {
        complete(result);
    }

    @Override
    protected final void onFailed(Failure failure) {
        append.report(sentNanos, failure.code());
        onError(failure);
    }

    void onError(Failure failure) {
        completeExceptionally(RidgelineException.of(failure));
    }

    @Override
    protected final boolean isLastingConflict(String stream, long currentVersion) {
        return append.isLastingConflict(stream, currentVersion);
    }
}
