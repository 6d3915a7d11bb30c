package io.ridgeline.simulation.disk;

import io.ridgeline.simulation.checker.Checker;
import io.ridgeline.simulation.checker.PrefixHashes;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.BucketCopier;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.PartitionLog;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The bucket of a real storage plugin, wrapped to check its durability: a position that it has
/// reported as durable must exist whenever it is opened again, unless the replica is blank.
public final class ObservedBucket implements LogBucket, PrefixHashes {

    /// The positions that a bucket has reported as durable. They outlive its processes.
    public static final class Synced {
        private record Last(UUID storageId, LogPosition position, long promisedEpoch) {}

        private final SortedMap<PartitionId, Last> last = new TreeMap<>();

        /// Entries were truncated. Until the next sync they may or may not come back, so only the
        /// entries before them are certain to survive.
        void truncated(PartitionId partition, LogPosition kept) {
            last.computeIfPresent(
                    partition,
                    (_, known) ->
                            known.position().index() > kept.index()
                                    ? new Last(known.storageId(), kept, known.promisedEpoch())
                                    : known);
        }

        /// The disk was replaced or damaged, so nothing is certain to survive.
        public void forget() {
            last.clear();
        }
    }

    private final int node;
    private final LogBucket bucket;
    private final Checker checker;
    private final Synced synced;
    private final SortedMap<PartitionId, ObservedLog> logs = new TreeMap<>();

    /// Checks the recovered logs of a newly opened bucket.
    public ObservedBucket(int node, LogBucket bucket, Checker checker, Synced synced) {
        this.node = node;
        this.bucket = bucket;
        this.checker = checker;
        this.synced = synced;
        for (PartitionId partition : bucket.partitions()) {
            ObservedLog log = observed(partition);
            check(partition, log);
            log.onSynced();
        }
    }

    private void check(PartitionId partition, PartitionLog log) {
        Synced.@Nullable Last promised = synced.last.get(partition);
        if (promised == null || log.state().condition() instanceof Condition.Blank) {
            return;
        }
        boolean there =
                log.state().storageId().equals(promised.storageId())
                        && log.epochAt(promised.position().index()) == promised.position().epoch()
                        && log.state().hardState().promisedEpoch() >= promised.promisedEpoch();
        if (!there) {
            throw new Violation(
                    "synced data survives a restart",
                    "node %d, partition %s: %s was durable, but the disk has %s"
                            .formatted(node, partition, promised, log.state()));
        }
    }

    private ObservedLog observed(PartitionId partition) {
        ObservedLog log = logs.get(partition);
        if (log == null) {
            log = new ObservedLog(node, partition, bucket.open(partition), checker, synced);
            logs.put(partition, log);
        }
        return log;
    }

    @Override
    public long prefixHashAt(PartitionId partition, long index) {
        ObservedLog log = logs.get(partition);
        if (log == null || log.epochAt(index) < 0) {
            return index == 0 ? 0 : -1;
        }
        return checker.prefixHashOf(partition, new LogPosition(index, log.epochAt(index)));
    }

    @Override
    public SortedSet<PartitionId> partitions() {
        return bucket.partitions();
    }

    @Override
    public PartitionLog open(PartitionId partition) {
        return observed(partition);
    }

    @Override
    public void remove(PartitionId partition) {
        bucket.remove(partition);
        logs.remove(partition);
        synced.last.remove(partition);
    }

    @Override
    public boolean isDirty() {
        return bucket.isDirty();
    }

    @Override
    public void sync() {
        bucket.sync();
        logs.forEach((partition, log) -> {
            log.onSynced();
            synced.last.put(
                    partition,
                    new Synced.Last(
                            log.state().storageId(),
                            log.state().durable(),
                            log.state().hardState().promisedEpoch()));
        });
    }

    @Override
    public void allowFormatsOf(int logVersion) {
        bucket.allowFormatsOf(logVersion);
    }

    @Override
    public Optional<BucketCopier> copier() {
        return bucket.copier();
    }

    @Override
    public boolean maintain() {
        return bucket.maintain();
    }

    @Override
    public long clientBytesFree() {
        return bucket.clientBytesFree();
    }

    @Override
    public void close() {
        bucket.close();
    }
}
