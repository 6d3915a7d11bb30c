package io.ridgeline.storage.postgres.log;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.storage.postgres.connection.Database;
import io.ridgeline.storage.postgres.table.LogTable;
import java.util.Map;
import java.util.TreeMap;

/// The epochs of the confirmed entries in the database. A replica that catches up compares
/// thousands of them.
///
/// Epochs never fall along a log. So if two entries have the same epoch, all between them have it,
/// and a few entries tell those of all others. Belongs to the owner of the bucket.
final class StoredEpochs {
    private final PartitionId partition;
    private final Database database;

    /// The epochs of some entries, by index.
    private final TreeMap<Long, Long> known = new TreeMap<>();

    StoredEpochs(PartitionId partition, Database database) {
        this.partition = partition;
        this.database = database;
    }

    /// {@return the epoch of an entry; −1 if there is none}
    ///
    /// @param lastIndex the last entry that is confirmed and in the database
    long at(long index, long lastIndex) {
        Map.Entry<Long, Long> before = known.floorEntry(index);
        Map.Entry<Long, Long> after = known.ceilingEntry(index);
        if (before != null && after != null && before.getValue().equals(after.getValue())) {
            return before.getValue();
        }
        long epoch = read(index);
        if (epoch >= 0) {
            known.put(index, epoch);
            known.put(lastOf(epoch, index, lastIndex), epoch);
        }
        return epoch;
    }

    /// {@return the last entry of an epoch, found by binary search}
    private long lastOf(long epoch, long index, long lastIndex) {
        long low = index;
        long high = Math.max(index, lastIndex);
        while (low < high) {
            long middle = (low + high + 1) >>> 1;
            if (read(middle) == epoch) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    private long read(long index) {
        return database.query(connection -> LogTable.epoch(connection, partition, index));
    }

    /// Forgets everything, since the log begins again.
    void clear() {
        known.clear();
    }
}
