package io.ridgeline.spi.storage;

import io.ridgeline.spi.PartitionId;
import java.util.List;

/// The result of an offline verification.
///
/// @param buckets the number of buckets
/// @param partitions the number of partitions
/// @param entries the number of verified entries
/// @param events the number of events in these entries
/// @param bytes the number of bytes read
/// @param notes observations that need no repair, such as a torn last write after a crash
/// @param problems descriptions of damage; empty if the data is intact
public record VerificationReport(
        int buckets,
        int partitions,
        long entries,
        long events,
        long bytes,
        List<String> notes,
        List<String> problems) {
    public VerificationReport {
        notes = List.copyOf(notes);
        problems = List.copyOf(problems);
    }

    /// {@return the note for a partition whose [history][HardState#history] is above 0}
    public static String historyNote(PartitionId partition, int history) {
        return "partition %s is in history %d: a recovery or repair may have given up events"
                .formatted(partition, history);
    }
}
