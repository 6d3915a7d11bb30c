package io.ridgeline.engine.request;

import io.ridgeline.spi.PartitionId;

/// A partition key that is locked by a prepared transaction.
///
/// @param index the index of the entry with the prepared part
/// @param reservedBytes the disk space that its outcome needs
/// @param sinceNanos the time at which the current coordinator got the lock
public record KeyLock(
        PartitionId partition,
        String key,
        TransactionAttempt attempt,
        long index,
        int reservedBytes,
        long sinceNanos) {}
