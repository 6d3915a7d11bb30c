package io.ridgeline.cli.backup;

import io.ridgeline.api.v1.BeginRestoreRequest;
import io.ridgeline.api.v1.EventFile;
import io.ridgeline.api.v1.FinishRestoreRequest;
import io.ridgeline.api.v1.RestoreTransactionsRequest;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.cli.backup.BackupException.Code;
import io.ridgeline.client.Backups;
import io.ridgeline.client.RidgelineClient;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/// Restores a backup into a new cluster. The cluster keeps the progress, so the same plan resumes
/// an interrupted restore, and the folder may be read-only.
public final class Restorer {
    private static final int PAGE_BYTES = 256 << 10;
    private static final int PAGE_TRANSACTIONS_MAX = 1_000;

    private final RidgelineClient client;
    private final Backups cluster;
    private final BackupFolder folder;
    private final RestorePlan plan;
    private final int partitions;

    /// @param client a client of the new cluster
    public Restorer(RidgelineClient client, BackupFolder folder, RestorePlan plan) {
        this.client = client;
        this.cluster = client.backups();
        this.folder = folder;
        this.plan = plan;
        this.partitions = plan.backup().points().size();
    }

    /// Checks the cluster and all files that are still needed. Changes nothing.
    public void check() {
        int found = client.partitions().size();
        if (found != partitions) {
            throw new BackupException(
                    Code.BACKUP_MISMATCH,
                    "the backup has %d partitions, and the cluster %d; create a new cluster with ridgeline.partitions=%d"
                            .formatted(partitions, found, partitions));
        }
        List<Long> next =
                PartitionTasks.map(
                        partitions,
                        each ->
                                cluster.beginRestore(
                                        plan.request(each).toBuilder().setDryRun(true).build()));
        PartitionTasks.run(
                partitions, each -> plan.files(each, next.get(each)).forEach(folder::transactions));
    }

    /// Restores the events. No partition serves clients before all are complete.
    ///
    /// @param progress receives numbers of copied events, on any thread
    public void restore(LongConsumer progress) {
        check();
        List<Long> next =
                PartitionTasks.map(partitions, each -> cluster.beginRestore(plan.request(each)));
        PartitionTasks.run(partitions, each -> copy(plan.request(each), next.get(each), progress));
        PartitionTasks.run(
                partitions,
                each ->
                        cluster.finishRestore(
                                FinishRestoreRequest.newBuilder()
                                        .setPartition(each)
                                        .setRestoreId(plan.request(each).getRestoreId())
                                        .build()));
    }

    private void copy(BeginRestoreRequest restore, long fromSequence, LongConsumer progress) {
        List<StoredTransaction> page = new ArrayList<>();
        long bytes = 0;
        for (EventFile file : plan.files(restore.getPartition(), fromSequence)) {
            for (StoredTransaction each : folder.transactions(file)) {
                if (each.getFirstSequence() < fromSequence
                        || each.getLastSequence() > restore.getLastSequence()) {
                    continue;
                }
                page.add(each);
                bytes += each.getPayload().size();
                if (bytes >= PAGE_BYTES
                        || page.size() == PAGE_TRANSACTIONS_MAX
                        || each.getLastSequence() == restore.getLastSequence()) {
                    cluster.restore(
                            RestoreTransactionsRequest.newBuilder()
                                    .setPartition(restore.getPartition())
                                    .setRestoreId(restore.getRestoreId())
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
    }
}
