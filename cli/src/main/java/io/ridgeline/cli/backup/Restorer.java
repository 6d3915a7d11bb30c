package io.ridgeline.cli.backup;

import com.google.protobuf.ByteString;
import io.ridgeline.api.v1.EventFile;
import io.ridgeline.api.v1.FinishRestoreRequest;
import io.ridgeline.api.v1.RestoreTransactionsRequest;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.cli.backup.BackupException.Code;
import io.ridgeline.client.Backups;
import io.ridgeline.client.Lineage;
import io.ridgeline.client.RidgelineClient;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongConsumer;

/// Restores a backup into a new cluster. The cluster keeps the progress, so the same plan resumes
/// an interrupted restore, and the folder may be read-only.
public final class Restorer {
    private static final int PAGE_BYTES = 256 << 10;
    private static final int PAGE_TRANSACTIONS_MAX = 1_000;

    private final RidgelineClient client;
    private final Backups cluster;

    private final RestorePlan plan;
    private final Lineage lineage;
    private final LineageReplay replay;

    /// The next sequence of each partition whose restore has begun.
    private final Map<Integer, Long> next = new ConcurrentHashMap<>();

    /// @param client a client of the new cluster
    public Restorer(RidgelineClient client, RestorePlan plan) {
        this.client = client;
        this.cluster = client.backups();

        this.plan = plan;
        this.lineage = plan.lineage();
        this.replay = new LineageReplay(client.operations(), lineage);
    }

    /// Checks the cluster. Changes nothing.
    public void check() {
        Lineage found = client.lineage();
        int founding = lineage.founding().size();
        if (found.founding().size() != founding) {
            throw new BackupException(
                    Code.BACKUP_MISMATCH,
                    "the backup has %d founding partitions, and the cluster %d; create a new cluster with ridgeline.partitions=%d"
                            .formatted(founding, found.founding().size(), founding));
        }
        replay.check();
        PartitionTasks.run(
                found.partitions(),
                each ->
                        cluster.beginRestore(
                                plan.request(each).toBuilder().setDryRun(true).build()));
    }

    /// Restores the events, after [#check]. No partition serves clients before all are complete.
    ///
    /// A parent gets its events up to its end, is split or merged again, and then gets the trims
    /// that have followed its end.
    ///
    /// @param progress receives numbers of copied events, on any thread
    public void restore(LongConsumer progress) {
        begin(lineage.founding());
        for (LineageReplay.SplitOrMerge each : replay.all()) {
            if (each.parents().stream().anyMatch(this::lacksEvents)) {
                copyEvents(progress);
            }
            replay.repeat(each);
            begin(each.children());
            each.parents().forEach(parent -> copy(parent, plan.lastSequence(parent), progress));
        }
        copyEvents(progress);
        PartitionTasks.run(lineage.live(), each -> appendLateParts(each, progress));
        // A trim in a live partition also writes to its ancestors.
        PartitionTasks.run(lineage.ancestorsOf(lineage.live()), this::finish);
        PartitionTasks.run(lineage.live(), this::finish);
    }

    private void begin(Collection<Integer> partitions) {
        next.putAll(
                PartitionTasks.map(partitions, each -> cluster.beginRestore(plan.request(each))));
    }

    private boolean lacksEvents(int partition) {
        return next.getOrDefault(partition, 0L) <= plan.lastSequenceBeforeEnd(partition);
    }

    /// Fills all partitions that have begun, up to their ends.
    private void copyEvents(LongConsumer progress) {
        PartitionTasks.run(
                next.keySet().stream().filter(this::lacksEvents).sorted().toList(),
                each -> copy(each, plan.lastSequenceBeforeEnd(each), progress));
    }

    /// The cluster ignores those that an interrupted restore has appended.
    private void appendLateParts(int partition, LongConsumer progress) {
        if (next.getOrDefault(partition, 0L)
                > plan.lastSequence(partition) + plan.completions().events(partition)) {
            return;
        }
        for (ByteString payload :
                plan.completions().payloads(partition, plan.lastSequence(partition))) {
            cluster.restore(
                    RestoreTransactionsRequest.newBuilder()
                            .setPartition(partition)
                            .setRestoreId(plan.request(partition).getRestoreId())
                            .addPayloads(payload)
                            .build());
        }
        progress.accept(plan.completions().events(partition));
    }

    private void finish(int partition) {
        cluster.finishRestore(
                FinishRestoreRequest.newBuilder()
                        .setPartition(partition)
                        .setRestoreId(plan.request(partition).getRestoreId())
                        .build());
    }

    private void copy(int partition, long lastSequence, LongConsumer progress) {
        String restoreId = plan.request(partition).getRestoreId();
        long fromSequence = next.getOrDefault(partition, 0L);
        List<StoredTransaction> page = new ArrayList<>();
        long bytes = 0;
        for (EventFile file : plan.files(partition, fromSequence)) {
            for (StoredTransaction each : plan.transactions(partition, file)) {
                if (each.getFirstSequence() < fromSequence
                        || each.getLastSequence() > lastSequence) {
                    continue;
                }
                page.add(each);
                bytes += each.getPayload().size();
                if (bytes >= PAGE_BYTES
                        || page.size() == PAGE_TRANSACTIONS_MAX
                        || each.getLastSequence() == lastSequence) {
                    cluster.restore(
                            RestoreTransactionsRequest.newBuilder()
                                    .setPartition(partition)
                                    .setRestoreId(restoreId)
                                    .addAllPayloads(
                                            page.stream()
                                                    .map(StoredTransaction::getPayload)
                                                    .toList())
                                    .build());
                    progress.accept(
                            each.getLastSequence() - page.getFirst().getFirstSequence() + 1);
                    page.clear();
                    bytes = 0;
                }
            }
        }
        next.merge(partition, lastSequence + 1, Math::max);
    }
}
