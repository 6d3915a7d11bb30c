package io.ridgeline.runtime.read.position;

import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import java.util.List;
import java.util.Optional;

/// The partitions that have had a partition key, all readable on this node.
///
/// @param all oldest first; all but the last one have ended
public record KeyPartitions(List<Partition> all) {
    /// {@return the partition that has the key now}
    public Partition owner() {
        return all.getLast();
    }

    public List<Partition> ancestors() {
        return all.subList(0, all.size() - 1);
    }

    /// {@return the version that the next event of a stream gets} May block on the disk.
    ///
    /// @param ownerIndex the last entry of the owner to consider
    public long nextVersion(StreamKey stream, long ownerIndex) {

        for (Partition partition : all.reversed()) {
            long next = new StreamVersionLookup(logOf(partition, ownerIndex), stream).nextVersion();
            if (next > 0) {
                return next;
            }
        }
        return 0;
    }

    /// {@return the transaction with a version of a stream, or the next one} May block on the disk.
    ///
    /// @param ownerIndex the last entry of the owner to consider
    public Optional<Transaction> transactionFrom(StreamKey stream, long version, long ownerIndex) {
        return all.stream()
                .flatMap(partition ->
                        logOf(partition, ownerIndex).stream(stream, version, Direction.FORWARD, 1)
                                .stream())
                .findFirst()
                .map(Entry::transaction);
    }

    /// {@return the lowest version of a stream that has not been trimmed} May block on the disk.
    ///
    /// @param ownerIndex the last entry of the owner to consider
    public long firstVersion(StreamKey stream, long ownerIndex) {
        return all.stream()
                .mapToLong(partition -> logOf(partition, ownerIndex).firstVersion(stream))
                .max()
                .orElseThrow();
    }

    /// {@return the log of one of the partitions}
    ///
    /// @param ownerIndex the last entry of the owner to consider
    public ConfirmedLog logOf(Partition partition, long ownerIndex) {
        return partition.equals(owner())
                ? ConfirmedLog.of(partition, ownerIndex)
                : ConfirmedLog.published(partition);
    }
}
