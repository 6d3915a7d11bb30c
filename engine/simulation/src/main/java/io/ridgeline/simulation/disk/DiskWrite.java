package io.ridgeline.simulation.disk;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.HardState;
import java.util.UUID;

/// A write that is in the page cache, but not on disk yet.
sealed interface DiskWrite {
    PartitionId partition();

    record Create(PartitionId partition, UUID storageId) implements DiskWrite {}

    record Append(PartitionId partition, Entry entry, long prefixHash) implements DiskWrite {}

    record Truncate(PartitionId partition, long lastIndex) implements DiskWrite {}

    record Save(PartitionId partition, HardState hardState) implements DiskWrite {}

    record Remove(PartitionId partition) implements DiskWrite {}

    /// Makes a replica blank: a new storage id and an empty log.
    record Format(PartitionId partition, UUID storageId) implements DiskWrite {}

    /// Gives a replica another identity, and leaves its log.
    record Restore(PartitionId partition, UUID storageId, HardState hardState)
            implements DiskWrite {}

    record Repair(PartitionId partition, long index) implements DiskWrite {}
}
