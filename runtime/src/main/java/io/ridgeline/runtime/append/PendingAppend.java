package io.ridgeline.runtime.append;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.runtime.refusal.Addresses;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.remote.ForwardedAppend;
import io.ridgeline.runtime.shard.Partition;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// An append whose answer is sent in the order of its call. Receives the answer of the engine.
final class PendingAppend implements Consumer<AppendResult> {
    private final int bytes;
    private final @Nullable AppendBatch batch;
    private final @Nullable Partition forwardedPartition;
    private final @Nullable ForwardedAppend forwarded;

    // Exactly one of these is set, once, by the thread that decides.

    private volatile @Nullable AppendResult result;
    private volatile @Nullable Refusal refusal;

    /// Set before the append is submitted.
    private @Nullable Refusal mismatch;

    /// An append that a shard will answer.
    ///
    /// @param forwardedPartition its partition if another node coordinates it, else null
    /// @param forwarded set if the append is forwarded and the coordinator is known
    PendingAppend(
            int bytes,
            AppendBatch batch,
            @Nullable Partition forwardedPartition,
            @Nullable ForwardedAppend forwarded) {
        this.bytes = bytes;
        this.batch = batch;
        this.forwardedPartition = forwardedPartition;
        this.forwarded = forwarded;
    }

    /// An append that is refused without asking a shard.
    PendingAppend(int bytes, Refusal refusal) {
        this.bytes = bytes;
        this.batch = null;
        this.forwardedPartition = null;
        this.forwarded = null;
        this.refusal = refusal;
    }

    /// Sets the error that replaces a version conflict; null for none.
    void setMismatch(@Nullable Refusal reason) {
        mismatch = reason;
    }

    @Override
    public void accept(AppendResult answer) {
        result = answer;
        if (forwarded != null) {
            forwarded.onResult(answer);
        }
        if (batch != null) {
            batch.onAnswer(bytes, forwardedPartition != null);
        }
    }

    int bytes() {
        return bytes;
    }

    /// {@return the partition if the append was forwarded; its client is told the coordinator, so
    /// that it can send the next append there}
    @Nullable Partition forwardedPartition() {
        return forwardedPartition;
    }

    boolean isAnswered() {
        return result != null || refusal != null;
    }

    @Nullable AppendResult result() {
        return result;
    }

    /// {@return the result if it is a success}
    AppendResult.@Nullable Appended appended() {
        return result instanceof AppendResult.Appended success ? success : null;
    }

    /// {@return the error of an append that was answered, but not [#appended]}
    Refusal failure(Addresses addresses) {
        if (mismatch != null && result instanceof AppendResult.VersionConflict) {
            return mismatch;
        }
        Refusal early = refusal;
        return early != null ? early : AppendRefusals.of(Objects.requireNonNull(result), addresses);
    }
}
