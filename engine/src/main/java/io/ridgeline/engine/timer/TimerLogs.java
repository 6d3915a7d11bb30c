package io.ridgeline.engine.timer;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.Selection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/// The confirmed events of a partition and of its ancestors, as its coordinator reads them. The
/// methods may block, and throw if a log cannot be read.
public interface TimerLogs {
    /// {@return the partition}
    PartitionId partition();

    /// {@return the partitions whose keys one of these logs continues}
    List<PartitionId> parentsOf(PartitionId log);

    /// {@return whether a partition key belongs to the partition}
    boolean owns(String partitionKey);

    /// {@return the history of a log, which rises with each loss}
    int history(PartitionId log);

    /// {@return the last confirmed sequence of a log; −1 if there is none}
    long lastSequence(PartitionId log);

    /// {@return false if no record after a sequence sets a timer} True is always a correct answer.
    boolean mayHaveTimersAfter(PartitionId log, long sequence);

    /// {@return the next transactions that may have selected events; empty at the end}
    List<Entry> select(
            PartitionId log, Selection selection, long sequence, Direction direction, int bytesMax);

    /// {@return the transaction with a sequence, or the next one; empty at the end}
    List<Entry> transactionAt(PartitionId log, long sequence);

    /// {@return the transaction with a version of a stream of the partition, or the next one}
    Optional<Transaction> transactionFrom(StreamKey stream, long version);

    /// {@return the event with an id under a key of the partition}
    Optional<EventLocation> event(String partitionKey, UUID id);

    /// {@return whether a stream of the partition has a tombstone}
    boolean isDeleted(StreamKey stream);
}
