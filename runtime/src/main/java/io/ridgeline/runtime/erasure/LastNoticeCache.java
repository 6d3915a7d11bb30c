package io.ridgeline.runtime.erasure;

import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Transaction;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;

/// Remembers the last of the [Notices] of one erasure in each partition. Every call and receipt
/// looks for it in all logs, and would otherwise read the erased events again to derive it.
/// Thread-safe.
final class LastNoticeCache {
    /// The id of a notice, with that of its erasure's record.
    record Notice(UUID recordId, String partitionKey, UUID id) {}

    private final Map<PartitionId, Notice> latest = new ConcurrentHashMap<>();

    /// {@return the last notice of a record; empty if it is not known}
    Optional<Notice> get(PartitionId partition, Transaction record) {
        return Optional.ofNullable(latest.get(partition))
                .filter(known -> known.recordId.equals(record.firstEvent().id()));
    }

    /// {@return the notice that now replaces any other of the partition}
    Notice put(PartitionId partition, Transaction record, Transaction notice) {
        Notice known =
                new Notice(
                        record.firstEvent().id(), notice.partitionKey(), notice.firstEvent().id());
        latest.put(partition, known);
        return known;
    }
}
