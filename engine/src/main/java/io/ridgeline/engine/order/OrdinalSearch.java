package io.ridgeline.engine.order;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.storage.support.Placeholders;
import java.util.List;

/// Finds an ordinal in the log of a partition, with a logarithmic number of reads.
///
/// The placeholder of a lost transaction has no commit time. It counts with the event before it.
public record OrdinalSearch(PartitionId partition, LogReader reader, long lastIndex) {
    /// The factor by which the distance from the end grows. Most readers resume near the end.
    private static final int GALLOP = 16;

    /// {@return the sequence of the last event whose ordinal is at most the given one; −1 if there
    /// is none}
    ///
    /// @param lastSequence the last event to consider
    public long lastUpTo(long ordinal, long lastSequence) {
        long above = lastSequence + 1;
        long below = lastSequence;
        for (long distance = GALLOP; below >= 0 && ordinalAt(below) > ordinal; distance *= GALLOP) {
            above = below;
            below = Math.max(-1, below - distance);
        }
        while (above - below > 1) {
            long middle = below + (above - below) / 2;
            if (ordinalAt(middle) > ordinal) {
                above = middle;
            } else {
                below = middle;
            }
        }
        return below;
    }

    /// {@return the ordinal of an event}
    ///
    /// @throws StorageException kind `REMOVED` if the log does not have it any more
    public long ordinalAt(long sequence) {
        long untimed = Ordinals.untimed(partition, sequence);
        for (long at = sequence; at >= 0; ) {
            List<Entry> found = reader.transactions(at, Direction.FORWARD, lastIndex, 1);
            if (found.isEmpty()) {
                throw new StorageException(
                        StorageException.Kind.REMOVED,
                        "partition %s has no sequence %d here any more; ask another node"
                                .formatted(partition, at));
            }
            Transaction transaction = found.getFirst().transaction();
            if (!Placeholders.isPlaceholder(transaction)) {
                int place = (int) (at - transaction.firstSequence());
                return Math.max(untimed, Ordinals.of(partition, transaction, place));
            }
            at = transaction.firstSequence() - 1;
        }
        return untimed;
    }
}
