package io.ridgeline.simulation.timer;

import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.timer.TimerLogs;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Slots;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.Selection;
import io.ridgeline.spi.storage.StorageException;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The logs of a partition on a simulated node. Like an index, they omit the transactions that a
/// selection does not want, also if the storage has none.
///
/// @param isDamaged tells the keys whose streams cannot be looked up
record SimTimerLogs(
        SimCluster cluster, SimNode node, PartitionId partition, Predicate<String> isDamaged)
        implements TimerLogs {
    @Override
    public List<PartitionId> parentsOf(PartitionId log) {
        return cluster.lineage().parentsOf(log);
    }

    @Override
    public boolean owns(String partitionKey) {
        return (cluster.lineage().contains(partition)
                        ? cluster.lineage().slotsOf(partition)
                        : cluster.slotsOf(partition))
                .contains(Slots.slotOf(partitionKey));
    }

    @Override
    public int history(PartitionId log) {
        return state(log).history();
    }

    @Override
    public long lastSequence(PartitionId log) {
        return state(log).lastVisibleSequence();
    }

    @Override
    public boolean mayHaveTimersAfter(PartitionId log, long sequence) {
        return true;
    }

    @Override
    public List<Entry> select(
            PartitionId log,
            Selection selection,
            long sequence,
            Direction direction,
            int bytesMax) {
        for (long next = sequence; next >= 0; ) {
            List<Entry> page = reader(log).select(selection, next, direction, end(log), bytesMax);
            List<Entry> wanted = page.stream().filter(each -> matches(selection, each)).toList();
            if (page.isEmpty() || !wanted.isEmpty()) {
                return wanted;
            }
            Transaction last = page.getLast().transaction();
            next =
                    direction == Direction.FORWARD
                            ? last.lastSequence() + 1
                            : last.firstSequence() - 1;
        }
        return List.of();
    }

    private static boolean matches(Selection selection, Entry entry) {
        for (Events event = entry.transaction().events(); event.next(); ) {
            if (selection.matches(event)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public List<Entry> transactionAt(PartitionId log, long sequence) {
        return reader(log).transactions(sequence, Direction.FORWARD, end(log), 1);
    }

    @Override
    public Optional<Transaction> transactionFrom(StreamKey stream, long version) {
        if (isDamaged.test(stream.partitionKey())) {
            throw new StorageException(StorageException.Kind.DAMAGED, "cannot look up " + stream);
        }
        return logs().flatMap(log ->
                        reader(log).stream(stream, version, Direction.FORWARD, end(log), 1)
                                .stream())
                .map(Entry::transaction)
                .findFirst();
    }

    @Override
    public boolean isDeleted(StreamKey stream) {
        return logs().anyMatch(log ->
                reader(log).firstVersions(Set.of(stream), end(log)).containsValue(Trim.DELETED));
    }

    @Override
    public Optional<EventLocation> event(String partitionKey, UUID id) {
        return logs().flatMap(log -> reader(log).event(partitionKey, id, end(log)).stream())
                .findFirst();
    }

    private Stream<PartitionId> logs() {
        return Stream.concat(
                cluster.lineage().ancestorsOf(partition).stream(), Stream.of(partition));
    }

    private long end(PartitionId log) {
        return state(log).watermark().index();
    }

    private PartitionView state(PartitionId log) {
        PartitionView state = node.published(log);
        if (state == null || !state.readable() || (!log.equals(partition) && state.end() == null)) {
            throw unreadable(log);
        }
        return state;
    }

    private LogReader reader(PartitionId log) {
        LogReader reader = node.reader(log);
        if (reader == null) {
            throw unreadable(log);
        }
        return reader;
    }

    private static StorageException unreadable(PartitionId log) {
        return new StorageException(StorageException.Kind.REMOVED, "cannot read partition " + log);
    }
}
