package io.ridgeline.runtime.erasure;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.read.position.ReadRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.Erasure;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.LogReader;
import java.time.Duration;
import java.util.Optional;

/// The log of a partition with all writes that were acknowledged before it was taken, after the
/// transactions over several keys that were open then. Its methods block.
///
/// @param partition may be read from another node
/// @param lastIndex the last entry
record LogView(Partition partition, int history, long lastIndex, boolean hasEnded) {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    /// @throws RefusedException if the partition cannot be read, or cannot have erasures yet
    static LogView take(ReadService reads, Partition partition) {
        PartitionView before = reads.scope().partitions().requireReadable(partition).published();
        ReadIndex.UpTo end =
                reads.readIndexes()
                        .await(partition, new ReadIndexRequest.Level.Linearizable(""), TIMEOUT);
        if (partition.published().history() != before.history()) {
            throw new RefusedException(ReadRefusals.unreadable(partition.id()));
        } else if (before.lacksCommitTimes()) {
            throw RefusedException.of(
                    ErrorCode.UPGRADE_REQUIRED,
                    "erasure needs a finished upgrade; upgrade all nodes, and run 'ridgeline upgrade finish'");
        }
        return new LogView(partition, before.history(), end.index(), end.end() != null);
    }

    LogReader reader() {
        return partition.reader();
    }

    Optional<Entry> lastErasure() {
        return reader().mayHaveTrims()
                ? reader().stream(Erasure.STREAM, Long.MAX_VALUE, Direction.BACKWARD, lastIndex, 1)
                        .stream()
                        .findFirst()
                : Optional.empty();
    }
}
