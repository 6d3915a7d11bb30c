package io.ridgeline.simulation.checker;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogPosition;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Receives all changes of disk contents. It is the only source of the checker about replicas, so
/// the checker does not rely on the engine.
public interface DiskObserver {

    /// An entry was appended, but not synced yet.
    ///
    /// @param previousHash the hash over the log before the entry
    /// @param prefixHash the hash over the log up to and including the entry
    void onAppended(
            int node, PartitionId partition, Entry entry, long previousHash, long prefixHash);

    /// An entry is durable.
    ///
    /// @param promisedEpoch the epoch that the durable hard state promises at this moment
    void onDurable(
            int node,
            PartitionId partition,
            UUID storageId,
            Entry entry,
            long prefixHash,
            long promisedEpoch);

    /// A hard state is durable.
    void onHardState(int node, PartitionId partition, UUID storageId, HardState hardState);

    /// Entries were truncated from the end of a log; the truncation is not synced yet.
    ///
    /// @param firstDropped the first truncated entry; null if the replica became blank
    void onTruncated(int node, PartitionId partition, UUID storageId, @Nullable Entry firstDropped);

    /// An undamaged log was found that is shorter than its saved watermark.
    void onShortLog(int node, PartitionId partition, LogPosition watermark, long lastIndex);

    /// {@return an erased entry as it was first appended; any other entry as it is}
    default Entry original(Entry entry) {
        return entry;
    }
}
