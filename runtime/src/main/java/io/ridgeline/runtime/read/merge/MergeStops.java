package io.ridgeline.runtime.read.merge;

import io.ridgeline.spi.PartitionId;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/// Remembers the sequences at which recent merges have stopped. Thread-safe.
///
/// A client that reads the cluster order in pages names only an ordinal. Searching every partition
/// for it takes longer than reading a small page. The sequences are hints, which the next merge
/// checks against the logs, so they need no invalidation.
public final class MergeStops {
    /// Takes about 400 KB, and is enough for 128 readers of 32 partitions.
    static final int SEQUENCES_MAX = 4_096;

    private final SequencedMap<Long, Map<PartitionId, Long>> byOrdinal = new LinkedHashMap<>();
    private int sequences;

    /// @param ordinal that of the last event that the merge has passed
    /// @param stop for each partition, the last sequence up to that ordinal
    synchronized void add(long ordinal, Map<PartitionId, Long> stop) {
        if (stop.isEmpty() || stop.size() > SEQUENCES_MAX) {
            return;
        }
        Map<PartitionId, Long> replaced = byOrdinal.putLast(ordinal, stop);
        sequences += stop.size() - (replaced == null ? 0 : replaced.size());
        while (sequences > SEQUENCES_MAX) {
            sequences -= byOrdinal.pollFirstEntry().getValue().size();
        }
    }

    /// Removes a stop, so that a fast reader does not displace those of slow ones.
    ///
    /// @param ordinal the one to search for. It is one below that of the stop if the reader goes
    ///   backward, or repeats its last event
    /// @return empty if no merge has stopped there
    synchronized Map<PartitionId, Long> take(long ordinal) {
        Map<PartitionId, Long> stop =
                byOrdinal.remove(byOrdinal.containsKey(ordinal) ? ordinal : ordinal + 1);
        if (stop == null) {
            return Map.of();
        }
        sequences -= stop.size();
        return stop;
    }
}
