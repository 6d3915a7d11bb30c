package io.ridgeline.cli.backup;

import com.google.protobuf.ByteString;
import io.ridgeline.admin.Admin;
import io.ridgeline.admin.Backups;
import io.ridgeline.admin.LayoutStatus;
import io.ridgeline.api.v1.EventFile;
import io.ridgeline.api.v1.FinishRestoreRequest;
import io.ridgeline.api.v1.RestoreTransactionsRequest;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.cli.backup.BackupException.Code;
import io.ridgeline.cli.output.WorkCounter;
import io.ridgeline.client.Lineage;
import io.ridgeline.client.RidgelineClient;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;

/// Restores a backup into a new cluster. The cluster keeps the progress, so the same plan resumes
/// an interrupted restore, and the folder may be read-only.
public final class Restorer {
    private static final int PAGE_BYTES = 256 << 10;
    private static final int PAGE_TRANSACTIONS_MAX = 1_000;
    private static final int PARTITIONS_MIN = 4;
    private static final int PARTITIONS_MAX = 16;

    /// For the file that is being sent, and the next one.
    private static final long HEAP_BYTES_PER_PARTITION = 48 << 20;

    /// Limits the pages with large transactions that a node holds at once.
    private static final int SENT_BYTES_MAX = 16 << 20;

    private final Semaphore room = new Semaphore(SENT_BYTES_MAX, true);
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
        this.cluster = Admin.of(client).backups();

        this.plan = plan;
        this.lineage = plan.lineage();
        this.replay = new LineageReplay(Admin.of(client), lineage);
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
    /// @param progress counts the copied events, on any thread
    public void restore(WorkCounter progress) {
        int atOnce = partitionsAtOnce();
        progress.expect(plan.events());
        begin(lineage.founding(), progress);
        for (LineageReplay.SplitOrMerge each : replay.all()) {
            if (each.parents().stream().anyMatch(this::lacksEvents)) {
                copyEvents(atOnce, progress);
            }
            replay.repeat(each);
            begin(each.children(), progress);
            each.parents().forEach(parent -> copy(parent, plan.lastSequence(parent), progress));
        }
        copyEvents(atOnce, progress);
        PartitionTasks.run(lineage.live(), each -> appendLateParts(each, progress));
        // A trim in a live partition also writes to its ancestors.
        PartitionTasks.run(lineage.ancestorsOf(lineage.live()), this::finish);
        PartitionTasks.run(lineage.live(), this::finish);
    }

    /// Each bucket has a thread, which needs the page of a second partition while the first one's
    /// next page is on its way.
    private int partitionsAtOnce() {
        long buckets =
                Admin.of(client).layout().partitions().stream()
                        .map(LayoutStatus.Partition::bucket)
                        .distinct()
                        .count();
        long affordable = Runtime.getRuntime().maxMemory() / HEAP_BYTES_PER_PARTITION;
        return Math.clamp(Math.min(2 * buckets, affordable), PARTITIONS_MIN, PARTITIONS_MAX);
    }

    private void begin(Collection<Integer> partitions, WorkCounter progress) {
        Map<Integer, Long> begun =
                PartitionTasks.map(partitions, each -> cluster.beginRestore(plan.request(each)));
        next.putAll(begun);
        // An interrupted restore has copied these.
        begun.values().forEach(events -> progress.expect(-events));
    }

    private boolean lacksEvents(int partition) {
        return next.getOrDefault(partition, 0L) <= plan.lastSequenceBeforeEnd(partition);
    }

    /// Fills all partitions that have begun, up to their ends.
    private void copyEvents(int atOnce, WorkCounter progress) {
        PartitionTasks.run(
                next.keySet().stream().filter(this::lacksEvents).sorted().toList(),
                atOnce,
                each -> copy(each, plan.lastSequenceBeforeEnd(each), progress));
    }

    /// The cluster ignores those that an interrupted restore has appended.
    private void appendLateParts(int partition, WorkCounter progress) {
        if (next.getOrDefault(partition, 0L)
                > plan.lastSequence(partition) + plan.completions().events(partition)) {
            return;
        }
        for (ByteString payload :
                plan.completions().payloads(partition, plan.lastSequence(partition))) {
            cluster.restore(
                    RestoreTransactionsRequest.newBuilder()
                            .setPartition(partition)
                            .setRestoreId(plan.id())
                            .addPayloads(payload)
                            .build());
        }
        progress.add(plan.completions().events(partition));
    }

    private void finish(int partition) {
        cluster.finishRestore(
                FinishRestoreRequest.newBuilder()
                        .setPartition(partition)
                        .setRestoreId(plan.id())
                        .build());
    }

    private void copy(int partition, long lastSequence, WorkCounter progress) {
        long fromSequence = next.getOrDefault(partition, 0L);
        List<EventFile> files =
                plan.files(partition, fromSequence).stream()
                        .filter(file -> file.getFirstSequence() <= lastSequence)
                        .toList();
        // The next file is read while the cluster takes this one.
        try (FileWorkers reader = new FileWorkers(1)) {
            reader.forEach(
                    files,
                    1,
                    file -> plan.transactionsToSend(partition, file),
                    (_, transactions) ->
                            send(partition, transactions, fromSequence, lastSequence, progress));
        }
        next.merge(partition, lastSequence + 1, Math::max);
    }

    /// Sends those transactions that lie in a range.
    private void send(
            int partition,
            Iterator<StoredTransaction> transactions,
            long fromSequence,
            long lastSequence,
            WorkCounter progress) {
        while (transactions.hasNext()) {
            RestoreTransactionsRequest.Builder page =
                    RestoreTransactionsRequest.newBuilder()
                            .setPartition(partition)
                            .setRestoreId(plan.id());
            long bytes = 0;
            long events = 0;
            while (transactions.hasNext()
                    && bytes < PAGE_BYTES
                    && page.getPayloadsCount() < PAGE_TRANSACTIONS_MAX) {
                StoredTransaction each = transactions.next();
                if (each.getFirstSequence() >= fromSequence
                        && each.getLastSequence() <= lastSequence) {
                    page.addPayloads(each.getPayload());
                    bytes += each.getPayload().size();
                    events += each.getLastSequence() - each.getFirstSequence() + 1;
                }
            }
            if (events > 0) {
                send(page.build(), bytes);
                progress.add(events);
            }
        }
    }

    private void send(RestoreTransactionsRequest page, long bytes) {
        int permits = (int) Math.min(bytes, SENT_BYTES_MAX);
        room.acquireUninterruptibly(permits);
        try {
            cluster.restore(page);
        } finally {
            room.release(permits);
        }
    }
}
