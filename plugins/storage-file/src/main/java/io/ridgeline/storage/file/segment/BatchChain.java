package io.ridgeline.storage.file.segment;

/// How far a [LogScan] has followed the batches, each of which names the one before it.
final class BatchChain {
    /// The value of [#previousBatch] if the previous batch could not be read.
    static final long UNKNOWN = Long.MIN_VALUE;

    /// The number of the next batch.
    long expected = 1;

    /// The number of the last batch with control records.
    long lastControl;

    /// The checksum of the previous batch's header.
    long previousBatch = UNKNOWN;

    /// The offset after the last proven batch, in its segment.
    int end;

    /// Whether durable data at the end cannot be read.
    boolean isDamaged;

    boolean isNext(Batch batch) {
        return batch.number() == expected
                && (previousBatch == UNKNOWN || batch.previous() == (int) previousBatch);
    }
}
