package io.ridgeline.simulation.disk;

import io.ridgeline.simulation.checker.Checker;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.ErasedEntries;
import io.ridgeline.spi.storage.EventLocation;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.LogState;
import io.ridgeline.spi.storage.PartitionLog;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The log of a real storage plugin, wrapped to report appends and syncs to the checker.
final class ObservedLog implements PartitionLog {
    private final int node;
    private final PartitionId partition;
    private final PartitionLog log;
    private final Checker checker;
    private final ObservedBucket.Synced synced;
    private HardState reported;

    /// The first index that is not yet reported as durable.
    private long nextDurable = 1;

    ObservedLog(
            int node,
            PartitionId partition,
            PartitionLog log,
            Checker checker,
            ObservedBucket.Synced synced) {
        this.node = node;
        this.partition = partition;
        this.log = log;
        this.checker = checker;
        this.synced = synced;
        this.reported = log.state().hardState();
        checker.onRecovered(partition, log.state().storageId(), reported);
    }

    void onSynced() {
        LogState state = log.state();
        if (!state.hardState().equals(reported)) {
            reported = state.hardState();
            checker.onHardState(node, partition, state.storageId(), reported);
        }
        long promised = reported.promisedEpoch();
        while (nextDurable <= state.durable().index()) {
            LogPosition position = new LogPosition(nextDurable, log.epochAt(nextDurable));
            checker.onSynced(partition, state.storageId(), position, promised);
            nextDurable++;
        }
    }

    @Override
    public LogState state() {
        return log.state();
    }

    @Override
    public void append(Entry entry) {
        long before = checker.prefixHashOf(partition, log.state().last());
        log.append(entry);
        checker.onAppended(
                node,
                partition,
                entry,
                before,
                LogImage.prefixHash(before, checker.original(entry)));
    }

    @Override
    public void truncateAfter(long lastIndex) {
        @Nullable Entry first =
                lastIndex < log.state().last().index()
                        ? log.reader().entries(lastIndex + 1, lastIndex + 1, 1).getFirst()
                        : null;
        log.truncateAfter(lastIndex);
        synced.truncated(partition, new LogPosition(lastIndex, log.epochAt(lastIndex)));
        nextDurable = Math.min(nextDurable, lastIndex + 1);
        checker.onTruncated(node, partition, log.state().storageId(), first);
    }

    @Override
    public void saveHardState(HardState hardState) {
        log.saveHardState(hardState);
    }

    @Override
    public void confirm(LogPosition watermark) {
        log.confirm(watermark);
    }

    @Override
    public void changeStorageId(UUID storageId) {
        log.changeStorageId(storageId);
    }

    @Override
    public void format() {
        log.format();
        nextDurable = 1;
        reported = log.state().hardState();
        checker.onTruncated(node, partition, log.state().storageId(), null);
    }

    @Override
    public boolean repair(Entry entry) {
        return log.repair(entry);
    }

    @Override
    public long epochAt(long index) {
        return log.epochAt(index);
    }

    @Override
    public Optional<Entry> configuration(long lastIndex) {
        return log.configuration(lastIndex);
    }

    @Override
    public long lastVersion(StreamKey stream) {
        return log.lastVersion(stream);
    }

    @Override
    public boolean mayContainAny(Transaction transaction) {
        return log.mayContainAny(transaction);
    }

    @Override
    public Optional<EventLocation> find(String partitionKey, UUID id) {
        return log.find(partitionKey, id);
    }

    @Override
    public LogReader reader() {
        return log.reader();
    }

    @Override
    public Optional<Entry> lastLocks() {
        return log.lastLocks();
    }

    @Override
    public void erase(ErasedEntries erased) {
        log.erase(erased);
    }

    @Override
    public long erasedIndex() {
        return log.erasedIndex();
    }
}
