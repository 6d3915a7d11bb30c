package io.ridgeline.runtime.repair;

import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.EventKeys;
import io.ridgeline.api.v1.ExportReplicaResponse;
import io.ridgeline.runtime.access.InternalStreams;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.StorageException;
import java.util.Optional;
import java.util.UUID;

/// Reads the erasures of a fenced replica, which the recovered partition may lack. Blocks on the
/// disk.
record ErasureExport(LogReader reader, long lastIndex) {
    /// {@return the events that the first erasure from a sequence on names}
    ExportReplicaResponse firstFrom(long sequence) {
        Transaction first = null;
        long low = 0;
        long high = numbered(Long.MAX_VALUE).map(last -> last.nextVersion(0)).orElse(0L);
        while (low < high) {
            long middle = (low + high) >>> 1;
            Optional<Transaction> found =
                    numbered(middle).filter(each -> each.firstSequence() >= sequence);
            if (found.isPresent()) {
                first = found.get();
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        EventKeys.Builder erased = EventKeys.newBuilder();
        if (first != null) {
            Erasure.of(first).events().forEach((at, id) -> add(at, id, erased));
        }
        return ExportReplicaResponse.newBuilder()
                .setErased(erased)
                .setNextSequence(first == null ? 0 : first.lastSequence() + 1)
                .build();
    }

    private Optional<Transaction> numbered(long number) {
        return reader.stream(Erasure.STREAM, number, Direction.BACKWARD, lastIndex, 1).stream()
                .findFirst()
                .map(Entry::transaction);
    }

    private void add(long sequence, UUID id, EventKeys.Builder erased) {
        String key =
                reader.transactions(sequence, Direction.FORWARD, lastIndex, 1).stream()
                        .findFirst()
                        .orElseThrow(() ->
                                new StorageException(
                                        StorageException.Kind.REMOVED,
                                        "the replica was deleted meanwhile"))
                        .transaction()
                        .partitionKey();
        if (!InternalStreams.contains(key)) {
            erased.addKeysBuilder().setPartitionKey(key).setId(Ids.encode(id));
        }
    }
}
