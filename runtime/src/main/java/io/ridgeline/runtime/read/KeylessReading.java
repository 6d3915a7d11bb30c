package io.ridgeline.runtime.read;

import com.google.protobuf.MessageLite;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// A reading of a stream without a partition key, which begins once its name has passed the check.
///
/// @param verdict has the reason to refuse it, if there is any
record KeylessReading<N extends MessageLite>(
        CompletableFuture<Optional<Refusal>> verdict, Reading<N> reading) implements Reading<N> {
    @Override
    public Step step(ReadOutput<? super N> output) {
        if (!verdict.isDone()) {
            return Step.WAIT;
        }
        Optional<Refusal> refusal = verdict.join();
        if (refusal.isPresent()) {
            throw new RefusedException(refusal.get());
        }
        return reading.step(output);
    }

    @Override
    public String checkpoint() {
        return reading.checkpoint();
    }

    @Override
    public void release() {
        reading.release();
    }
}
