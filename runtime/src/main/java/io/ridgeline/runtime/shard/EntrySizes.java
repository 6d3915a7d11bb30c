package io.ridgeline.runtime.shard;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.StorageException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Estimates the average size of the entries of each partition. Thread-safe; may block on the disk.
public final class EntrySizes {
    private static final int SAMPLES = 8;
    private static final int SAMPLE_BYTES = 16 << 10;

    private final PartitionTable partitions;
    private final Map<PartitionId, Sample> samples = new ConcurrentHashMap<>();

    /// The average size of an entry, measured when a log had a certain length.
    private record Sample(long entries, long entryBytes) {}

    /// @param partitions the partitions of this node
    public EntrySizes(PartitionTable partitions) {
        this.partitions = partitions;
    }

    /// Reads a few pages from all over a log, and again once it has grown by a quarter.
    public long averageBytes(PartitionId id, long entries) {
        Sample known = samples.getOrDefault(id, new Sample(0, 0));
        Partition partition = partitions.getIncludingSystem(id);
        if (partition == null || entries <= known.entries() + known.entries() / 4) {
            return known.entryBytes();
        }
        double sum = 0;
        try {
            for (int i = 0; i < SAMPLES; i++) {
                sum +=
                        partition
                                .reader()
                                .entries(1 + entries * i / SAMPLES, entries, SAMPLE_BYTES)
                                .stream()
                                .mapToInt(Entry::lengthBytes)
                                .average()
                                .orElse(0);
            }
        } catch (StorageException _) {
            // The log is damaged or has moved away, which does not matter for an estimate.
            return known.entryBytes();
        }
        Sample sample = new Sample(entries, Math.round(sum / SAMPLES));
        samples.put(id, sample);
        return sample.entryBytes();
    }
}
