package io.ridgeline.runtime.repair;

import io.ridgeline.engine.log.RestoredCopy;
import io.ridgeline.engine.log.RestoredVote;
import io.ridgeline.runtime.cluster.ClusterRecord;
import io.ridgeline.runtime.cluster.PersistentNodeState;
import io.ridgeline.runtime.config.NodeConfiguration;
import io.ridgeline.runtime.layout.LayoutStore;
import io.ridgeline.runtime.provider.ProviderKind;
import io.ridgeline.runtime.time.CeilingStore;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.Condition;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.storage.EventStorageProvider;
import io.ridgeline.spi.storage.LogBucket;
import io.ridgeline.spi.storage.LogState;
import io.ridgeline.spi.storage.PartitionLog;
import io.ridgeline.spi.storage.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Predicate;

/// Repairs damage that a start cannot repair by itself. The node must not be running.
///
/// Partitions without other replicas give up the entries that cannot be read. Partitions with other
/// replicas are normally rebuilt from those, as long as enough of them vote. Here, only the votes
/// of the partitions that the operator names are restored. Data that the operator calls a copy is
/// treated as a [RestoredCopy].
public final class StorageRepair {
    private final NodeId self;
    private final boolean dryRun;
    private final boolean isCopy;
    private final Predicate<PartitionId> restored;
    private final List<Finding> findings = new ArrayList<>();
    private int checked;
    private long ceiling;

    /// The result of a repair, or of a dry run.
    ///
    /// @param partitions the number of partitions that were checked
    /// @param findings one for each problem of a partition
    public record Report(int partitions, List<Finding> findings) {
        public Report {
            findings = List.copyOf(findings);
        }
    }

    /// A partition with a problem.
    ///
    /// @param partition the number of the partition
    /// @param action the action that was taken
    /// @param eventsGivenUp the number of events that were replaced by placeholders
    /// @param history the history of the partition after the repair; above 0 if it ever lost events
    /// @param reason the problem, for the operator
    public record Finding(
            PartitionId partition, Action action, long eventsGivenUp, int history, String reason) {}

    /// An action of a repair.
    public enum Action {
        /// The entries that cannot be read were given up, and the partition continues without them.
        GAVE_UP,
        /// The replica on this node votes again.
        VOTE_RESTORED,
        /// None: other replicas will repair or rebuild this one once the node runs.
        LEFT_TO_OTHERS,
        /// The replica is an old copy, and votes again once the others have brought it up to date.
        VOTE_REVOKED,
        /// The only replica is an old copy, and continues in a new history.
        FORKED
    }

    private StorageRepair(
            NodeId self, boolean dryRun, boolean isCopy, Predicate<PartitionId> restored) {
        this.self = self;
        this.dryRun = dryRun;
        this.isCopy = isCopy;
        this.restored = restored;
    }

    /// Repairs the data folder of a configuration.
    ///
    /// @param dryRun whether to change nothing and only report
    /// @param isCopy whether the data is an old copy, such as a snapshot of its volume
    /// @param restored the partitions whose votes are restored; must be the same on all of their
    ///   nodes
    /// @throws StorageException if a running node uses the data, or if it cannot be read at all
    public static Report run(
            NodeConfiguration configuration,
            boolean dryRun,
            boolean isCopy,
            Predicate<PartitionId> restored) {
        EventStorage storage =
                configuration
                        .provider(ProviderKind.STORAGE, EventStorageProvider.class)
                        .call((provider, context) -> provider.repair(context, dryRun));
        try (storage) {
            StorageRepair repair =
                    new StorageRepair(configuration.node(), dryRun, isCopy, restored);
            Report report =
                    PersistentNodeState.storedRecord(storage, configuration.dataFolder())
                            .map(record -> repair.run(storage, record))
                            .orElseGet(() -> new Report(0, List.of()));
            if (isCopy && !dryRun) {
                new FolderIdentity(configuration.dataFolder()).renew();
            }
            return report;
        }
    }

    private Report run(EventStorage storage, ClusterRecord record) {
        ceiling = CeilingStore.storedIn(storage).orElse(0L);
        for (int bucket = 0; bucket < record.buckets(); bucket++) {
            Set<PartitionId> sole = new LayoutStore(storage).unreplicated(record, self, bucket);
            LogBucket logs = storage.bucket(bucket, sole);
            for (PartitionId partition : logs.partitions()) {
                checked++;
                repair(partition, logs.open(partition), sole.contains(partition));
            }
            if (isCopy && !dryRun) {
                logs.sync();
            }
        }
        return new Report(checked, findings);
    }

    private void repair(PartitionId partition, PartitionLog log, boolean isSole) {
        Condition condition = log.state().condition();
        if (restored.test(partition) && !isSole) {
            String reason = condition instanceof Condition.Blank(String why) ? why : "as requested";
            if (dryRun || RestoredVote.restore(log, self)) {
                add(partition, Action.VOTE_RESTORED, 0, log.state(), reason);
                return;
            }
        }
        switch (condition) {
            case Condition.Clean _ -> {}
            case Condition.GaveUp(long events, String reason) ->
                    add(partition, Action.GAVE_UP, events, log.state(), reason);
            case Condition.Blank(String reason) ->
                    add(partition, Action.LEFT_TO_OTHERS, 0, log.state(), reason);
            case Condition.Damaged(var ranges) ->
                    add(
                            partition,
                            Action.LEFT_TO_OTHERS,
                            0,
                            log.state(),
                            "damaged entries: " + ranges);
        }
        if (isCopy) {
            secureCopy(partition, log, isSole);
        }
    }

    private void secureCopy(PartitionId partition, PartitionLog log, boolean isSole) {
        int history = log.state().hardState().history();
        if (!dryRun && isSole) {
            history = RestoredCopy.fork(log, self, System.currentTimeMillis(), ceiling, true);
        } else if (!dryRun) {
            RestoredCopy.revokeVote(log, new SplittableRandom());
        }
        Action action = isSole ? Action.FORKED : Action.VOTE_REVOKED;
        findings.add(new Finding(partition, action, 0, history, "restored from a copy"));
    }

    private void add(
            PartitionId partition, Action action, long events, LogState state, String reason) {
        findings.add(new Finding(partition, action, events, state.hardState().history(), reason));
    }
}
