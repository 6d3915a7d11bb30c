package io.ridgeline.engine.log;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.lineage.Lineage;
import io.ridgeline.engine.lineage.PartitionEnd;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.quorum.Quorum;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.EntryKind;
import io.ridgeline.spi.storage.HardState;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogPosition;
import io.ridgeline.spi.storage.LogState;
import io.ridgeline.spi.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Writes the configurations and end entries again that unreplicated partitions have given up
/// (E14). Once there is a layout, no replica begins a log by itself (N2), and no parent ends for
/// children that have begun (E2), so these partitions would never serve again. The same holds for
/// one that has lost the end of its restore from a backup.
///
/// It runs before the shard opens the logs.
public final class LostConfigurations {
    private final LogBucket bucket;
    private final Set<PartitionId> unreplicated;
    private final Lineage lineage;
    private final NodeId self;
    private final int logVersion;

    private LostConfigurations(
            LogBucket bucket, Set<PartitionId> unreplicated, Lineage lineage, NodeId self) {
        this.bucket = bucket;
        this.unreplicated = unreplicated;
        this.lineage = lineage;
        this.self = self;
        // The entry that has raised the version for a split may be lost, too.
        logVersion = Math.max(highestLogVersion(), lineage.isEmpty() ? 0 : Protocol.SPLITS);
    }

    /// Appends the missing entries to the logs of a bucket. They are durable after the next sync.
    ///
    /// @param unreplicated the partitions that were coordinated with this storage as their only
    ///   member, and that the layout places on no other node. None of them can be without a log
    /// @return the partitions that got an entry
    public static List<PartitionId> restore(
            LogBucket bucket, Set<PartitionId> unreplicated, Lineage lineage, NodeId self) {
        return unreplicated.isEmpty()
                ? List.of()
                : new LostConfigurations(bucket, unreplicated, lineage, self)
                        .forEach(LostConfigurations::restore);
    }

    /// Finishes the restores from a backup again whose last entry was lost. The entries are durable
    /// after the next sync.
    ///
    /// @param unreplicated the partitions that no other node holds or should hold
    /// @return the partitions that got an entry
    public static List<PartitionId> finishRestores(
            LogBucket bucket, Set<PartitionId> unreplicated, Lineage lineage, NodeId self) {
        // Each loss raises the history.
        Set<PartitionId> withLosses =
                bucket.partitions().stream()
                        .filter(unreplicated::contains)
                        .filter(each -> bucket.open(each).state().hardState().history() > 0)
                        .collect(Collectors.toSet());
        return withLosses.isEmpty()
                ? List.of()
                : new LostConfigurations(bucket, withLosses, lineage, self)
                        .forEach(LostConfigurations::finishRestore);
    }

    private List<PartitionId> forEach(BiPredicate<LostConfigurations, PartitionId> step) {
        if (logVersion > Protocol.VERSIONS.max()) {
            // This release cannot tell what such a configuration lacks (V3).
            return List.of();
        }
        // Parents have lower numbers than their children.
        return unreplicated.stream().sorted().filter(each -> tryTo(step, each)).toList();
    }

    /// The other partitions must start, also if this one needs a repair or more space first.
    private boolean tryTo(
            BiPredicate<LostConfigurations, PartitionId> step, PartitionId partition) {
        try {
            return step.test(this, partition);
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED
                    && e.kind() != StorageException.Kind.FULL) {
                throw e;
            }
            return false;
        }
    }

    private boolean restore(PartitionId partition) {
        Optional<Entry> last = lastConfiguration(partition);
        Configuration configuration =
                last.map(entry -> Configuration.decode(entry.payload()))
                        .orElseGet(() -> first(partition));
        boolean needsEnd = needsEnd(partition, configuration);
        if (last.isPresent() && !needsEnd) {
            return false;
        }
        markLoss(partition);
        if (last.isEmpty()) {
            append(partition, configuration.encode());
        }
        if (needsEnd) {
            long time = last.map(entry -> Configuration.timeOf(entry.payload())).orElse(0L);
            append(
                    partition,
                    configuration
                            .withLogVersion(logVersion)
                            .withEndEntry(end(partition))
                            .encodeAt(time));
        }
        return true;
    }

    /// A restore finishes no partition before it has filled all.
    private boolean finishRestore(PartitionId partition) {
        Entry last = lastConfiguration(partition).orElse(null);
        if (last == null) {
            return false;
        }
        Configuration configuration = Configuration.decode(last.payload());
        Origin origin = configuration.origin();
        if (origin == null || origin.finished()) {
            return false;
        }
        if (bucket.partitions().stream().noneMatch(this::showsFinishedRestore)) {
            return false;
        }
        append(
                partition,
                configuration
                        .restoring(origin.finishing(), configuration.skipped())
                        .encodeAt(Configuration.timeOf(last.payload())));
        return true;
    }

    /// Restored events keep their commit times, so a later one is that of a client's append.
    private boolean showsFinishedRestore(PartitionId partition) {
        Entry last = lastConfiguration(partition).orElse(null);
        Origin origin = last == null ? null : Configuration.decode(last.payload()).origin();
        if (last == null || origin == null) {
            return false;
        }
        long time = Configuration.timeOf(last.payload());
        return origin.finished()
                || (time > 0
                        && bucket
                                .open(partition)
                                .reader()
                                .transactions(
                                        Long.MAX_VALUE,
                                        Direction.BACKWARD,
                                        state(partition).last().index(),
                                        1)
                                .stream()
                                .map(Entry::transaction)
                                .anyMatch(each ->
                                        each.lastSequence() > origin.lastSequence()
                                                && each.commitTime() > time));
    }

    private boolean needsEnd(PartitionId parent, Configuration configuration) {
        EndEntry known = configuration.endEntry();
        if (known != null) {
            // No placeholders stand for the last events of a log, so readers would wait for them.
            return known.end().lastSequence() >= state(parent).nextSequence();
        }
        // A child that a recovery of its parent has given up does not count (E13).
        return lineage.childrenOf(parent).stream()
                .filter(unreplicated::contains)
                .map(child -> state(child).hardState().history())
                .anyMatch(history ->
                        configuration.forks().stream()
                                .allMatch(fork -> fork.newHistory() <= history));
    }

    /// Storage raises the history itself, unless no trace of the lost entries is left.
    private void markLoss(PartitionId partition) {
        HardState hard = state(partition).hardState();
        if (hard.history() == 0) {
            bucket.open(partition)
                    .saveHardState(new HardState(hard.promisedEpoch(), hard.promisedTo(), 1));
        }
    }

    private EndEntry end(PartitionId parent) {
        List<PartitionId> children = lineage.childrenOf(parent);
        SortedMap<PartitionId, Configuration> first = new TreeMap<>();
        children.forEach(child -> first.put(child, first(child)));
        LogState state = state(parent);
        return new EndEntry(
                new PartitionEnd(nextPosition(parent), state.nextSequence() - 1, children),
                state.hardState().history(),
                first);
    }

    private Configuration first(PartitionId partition) {
        boolean isHere =
                unreplicated.contains(partition) || bucket.partitions().contains(partition);
        Member member = new Member(self, isHere ? state(partition).storageId() : Member.NO_STORAGE);
        return new Configuration(List.of(member), new Quorum(1, 1, 1), logVersion);
    }

    /// The logs that are left tell whether an upgrade is finished.
    private int highestLogVersion() {
        return bucket.partitions().stream()
                .flatMap(this::readableConfiguration)
                .mapToInt(Configuration::logVersion)
                .max()
                .orElse(Protocol.VERSIONS.max());
    }

    /// {@return the last configuration of a log, unless it is damaged}
    private Stream<Configuration> readableConfiguration(PartitionId partition) {
        try {
            return lastConfiguration(partition)
                    .map(entry -> Configuration.decode(entry.payload()))
                    .stream();
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            return Stream.empty();
        }
    }

    private void append(PartitionId partition, ByteBuffer configuration) {
        bucket.open(partition)
                .append(
                        Entry.of(
                                partition,
                                nextPosition(partition),
                                EntryKind.CONFIGURATION,
                                configuration));
    }

    /// The epochs of a child continue those of its parents (E6).
    private LogPosition nextPosition(PartitionId partition) {
        LogState state = state(partition);
        long epoch = Math.max(1, Math.max(state.last().epoch(), state.hardState().promisedEpoch()));
        for (PartitionId parent : lineage.parentsOf(partition)) {
            if (bucket.partitions().contains(parent)) {
                epoch = Math.max(epoch, state(parent).last().epoch());
            }
        }
        return new LogPosition(state.last().index() + 1, epoch);
    }

    private Optional<Entry> lastConfiguration(PartitionId partition) {
        long lastIndex = state(partition).last().index();
        return lastIndex == 0 ? Optional.empty() : bucket.open(partition).configuration(lastIndex);
    }

    private LogState state(PartitionId partition) {
        return bucket.open(partition).state();
    }
}
