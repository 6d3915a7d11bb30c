package io.ridgeline.runtime.read;

import io.ridgeline.runtime.read.position.ReadRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;

/// Tells a search that has found nothing from one in a log that was deleted for a rebuild. The
/// published state of a replica shows the deletion only later.
public final class LogPresence {
    private LogPresence() {}

    /// Checks, after a search, that the log still has the entries that were to be searched. May
    /// block on the disk.
    ///
    /// @throws RefusedException if it does not
    public static void require(Partition partition, long lastIndex) {
        if (lastIndex > 0 && partition.reader().entries(lastIndex, lastIndex, 1).isEmpty()) {
            throw new RefusedException(ReadRefusals.unreadable(partition.id()));
        }
    }
}
