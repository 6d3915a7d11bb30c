package io.ridgeline.runtime.erasure;

import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.event.Slots;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/// The log of a partition with all writes that were acknowledged before it was taken, after the
/// transactions over several keys that were open then. Its methods block.
///
/// @param confirmed may be read from another node
record LogView(ConfirmedLog confirmed, PartitionTable table, long lastSequence, boolean hasEnded) {
    static final int PAGE_BYTES = 256 << 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// @throws RefusedException if the partition cannot be read, or cannot have erasures yet
    static LogView take(ReadService reads, Partition partition) {
        PartitionView before = reads.scope().partitions().requireReadable(partition).published();
        ReadIndex.UpTo end =
                reads.readIndexes()
                        .await(partition, new ReadIndexRequest.Level.Linearizable(""), TIMEOUT);
        if (partition.published().history() != before.history()) {
            throw new RefusedException(PartitionRefusals.unreadable(partition.id()));
        }
        return new LogView(
                ConfirmedLog.of(partition, before).upTo(end.index()),
                reads.scope().partitions().table(),
                end.lastSequence(),
                end.end() != null);
    }

    Partition partition() {
        return confirmed.partition();
    }

    int history() {
        return confirmed.history();
    }

    /// {@return whether the partition has a key, or had it before its end}
    boolean hasKey(String key) {
        return table.allOfSlot(Slots.slotOf(key)).stream()
                .anyMatch(owner -> owner.id().equals(partition().id()));
    }

    Optional<Entry> lastErasure() {
        return confirmed.last(Erasure.STREAM);
    }

    /// Passes on the transactions of a stream until the receiver returns false.
    ///
    /// @return whether it has reached the end
    boolean scan(StreamKey stream, Predicate<Entry> receiver) {
        for (long version = 0; ; ) {
            List<Entry> page = confirmed.stream(stream, version, Direction.FORWARD, PAGE_BYTES);
            if (page.isEmpty() || !page.stream().allMatch(receiver)) {
                return page.isEmpty();
            }
            Transaction last = page.getLast().transaction();
            version = last.nextVersion(last.streams().indexOf(stream));
        }
    }

    /// {@return the sequences that the records of erasures name, sorted}
    long[] recordedSequences() {
        LongStream.Builder sequences = LongStream.builder();
        scan(
                Erasure.STREAM,
                entry -> {
                    Erasure.of(entry.transaction()).events().keySet().forEach(sequences::add);
                    return true;
                });
        return sequences.build().sorted().toArray();
    }
}
