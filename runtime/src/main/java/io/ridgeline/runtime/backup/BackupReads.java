package io.ridgeline.runtime.backup;

import com.google.protobuf.UnsafeByteOperations;
import io.ridgeline.api.v1.AncestorHistory;
import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GetBackupPointRequest;
import io.ridgeline.api.v1.ReadTransactionsRequest;
import io.ridgeline.api.v1.SkipRecord;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.api.v1.TransactionPage;
import io.ridgeline.engine.request.ReadIndexRequest.Level;
import io.ridgeline.engine.state.Fork;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.SkippedEvent;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.time.SharedClock;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.StorageException;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/// Reads partitions for a backup. Methods throw [RefusedException], or their futures fail with it.
///
/// @param pages reads the pages of transactions
record BackupReads(NodeContext context, ReadService reads, Executor pages) {
    /// The time of a copy comes from the ceiling of its clock, which is less than this ahead.
    private static final long CEILING_LEAD_MILLIS = 1_000;

    private static final int PAGE_BYTES = 512 << 10;

    CompletableFuture<BackupPoint> point(GetBackupPointRequest request) {
        Partition partition =
                reads.partitions()
                        .requireLocal(reads.partitions().partition(request.getPartition()));
        if (request.getCut() != 0) {
            return cut(partition, request.getCut());
        }
        Level level = new Level.Linearizable(request.getAwaitTransactions() ? "" : null);
        return reads.readIndexes()
                .requestPublished(partition, level, reads.settings().timeout().toNanos())
                .thenApplyAsync(index -> describeEnd(partition, index.orThrow()), reads.executor());
    }

    private BackupPoint describeEnd(Partition partition, ReadIndex.UpTo end) {
        PartitionView state = stateWith(partition, end.lastSequence());

        return describe(partition, state, state.lastSequence())
                .setTimeMillis(context.wallClock().millis())
                .setClock(context.time().clock().now())
                .build();
    }

    private CompletableFuture<BackupPoint> cut(Partition partition, long time) {
        if (!Ordinals.isTimed(time) || time > context.time().clock().now() + SharedClock.LEAD_MAX) {
            throw RefusedException.invalid(
                    "cut", "is not the clock of a BackupPoint of this cluster");
        }
        return ClosedCut.await(
                        partition,
                        context.time().waiters(),
                        time,
                        System.nanoTime() + reads.settings().timeout().toNanos())
                .thenApplyAsync(_ -> describeCut(partition, time), reads.executor());
    }

    private BackupPoint describeCut(Partition partition, long time) {
        PartitionView state = stateWith(partition, -1);
        long last = state.lastSequence();
        if (state.end() == null) {
            try {
                ConfirmedLog log = ConfirmedLog.of(partition, state);
                last = log.lastUpTo(time, last);
                // A transaction of more than 1,024 events spans several ticks.
                last =
                        last < 0
                                ? last
                                : log.transactions(last, Direction.FORWARD, 1)
                                        .getFirst()
                                        .transaction()
                                        .lastSequence();
            } catch (StorageException e) {
                throw unreadable(partition, e);
            }
        }
        return describe(partition, state, last)
                .setTimeMillis(Ordinals.toMicros(time) / 1_000)
                .setClock(time)
                .build();
    }

    /// {@return the state of a replica that can serve the events up to a sequence}
    private PartitionView stateWith(Partition partition, long sequence) {
        PartitionView state = reads.partitions().requireLocal(partition).published();
        if (!state.readable() || state.lastSequence() < sequence) {
            throw new RefusedException(PartitionRefusals.unreadable(partition.id()));
        }
        return state;
    }

    private BackupPoint.Builder describe(
            Partition partition, PartitionView state, long lastSequence) {
        UUID cluster = context.partitions().clusterId();
        BackupPoint.Builder point =
                BackupPoint.newBuilder()
                        .setPartition(partition.id().value())
                        .setCluster(cluster.toString())
                        .setHistory(state.history())
                        .setLastSequence(lastSequence);
        partition.parents().forEach(parent -> point.addParents(parent.id().value()));
        if (state.end() != null) {
            point.setEndSequence(state.lastVisibleSequence());
        }
        for (Fork fork : state.forks()) {
            point.addAncestors(
                    ancestor(
                            cluster,
                            fork.oldHistory(),
                            state.lastSharedSequence(fork.oldHistory())));
            if (fork.isLoss()) {
                point.addLossesBuilder()
                        .setLastSequence(fork.lastSequence())
                        .setAfterMillis(
                                fork.isOfCopy() ? fork.timeMillis() - CEILING_LEAD_MILLIS : 0)
                        .setBeforeMillis(fork.begunByMillis());
            }
        }
        Origin origin = state.origin();
        if (origin != null) {
            for (Origin.Ancestor each : origin.ancestors()) {
                point.addAncestors(
                        ancestor(
                                each.cluster(),
                                each.history(),
                                Math.min(each.lastSequence(), state.lastSharedSequence(0))));
            }
        }
        for (SkippedEvent event : state.skipped().all()) {
            if (event.sequence() > lastSequence) {
                break;
            }
            point.addSkipped(
                    SkipRecord.newBuilder()
                            .setSequence(event.sequence())
                            .setPartitionKey(event.stream().partitionKey())
                            .setStream(event.stream().stream())
                            .setVersion(event.version())
                            .setId(event.id().toString())
                            .setReason(event.reason()));
        }
        return point;
    }

    private static AncestorHistory ancestor(UUID cluster, int history, long lastSequence) {
        return AncestorHistory.newBuilder()
                .setCluster(cluster.toString())
                .setHistory(history)
                .setLastSequence(lastSequence)
                .build();
    }

    CompletableFuture<TransactionPage> transactions(ReadTransactionsRequest request) {
        if (request.getFromSequence() < 0
                || request.getFromSequence() > request.getLastSequence()) {
            throw RefusedException.invalid("from_sequence", "is after last_sequence");
        }
        Partition partition = reads.partitions().partition(request.getPartition());
        return CompletableFuture.supplyAsync(() -> read(partition, request), pages);
    }

    private TransactionPage read(Partition partition, ReadTransactionsRequest request) {
        requireHistory(partition, request.getHistory());
        ConfirmedLog log =
                ConfirmedLog.of(partition, stateWith(partition, request.getFromSequence()));
        TransactionPage.Builder page = TransactionPage.newBuilder();
        try {
            for (Entry entry :
                    log.transactions(request.getFromSequence(), Direction.FORWARD, PAGE_BYTES)) {
                Transaction transaction = entry.transaction();
                if (transaction.firstSequence() <= request.getLastSequence()) {
                    page.addTransactions(
                            StoredTransaction.newBuilder()
                                    .setFirstSequence(transaction.firstSequence())
                                    .setLastSequence(transaction.lastSequence())
                                    .setPayload(
                                            UnsafeByteOperations.unsafeWrap(
                                                    transaction.payload())));
                }
            }
        } catch (StorageException e) {
            throw unreadable(partition, e);
        }
        // The replica may have been replaced meanwhile.
        requireHistory(partition, request.getHistory());
        if (page.getTransactionsCount() == 0) {
            throw new RefusedException(PartitionRefusals.unreadable(partition.id()));
        }
        return page.build();
    }

    /// Not DAMAGED, so that the client asks another replica.
    private static RefusedException unreadable(Partition partition, StorageException cause) {
        return RefusedException.of(
                ErrorCode.NOT_READY,
                "cannot read partition %s (%s); run 'ridgeline partition verify', and repeat the backup"
                        .formatted(partition.id(), cause.getMessage()));
    }

    private void requireHistory(Partition partition, int history) {
        int current = stateWith(partition, -1).history();
        if (current < history) {
            throw new RefusedException(PartitionRefusals.unreadable(partition.id()));
        } else if (current > history) {
            throw new RefusedException(
                    Refusal.of(
                                    ErrorCode.HISTORY_MISMATCH,
                                    "partition %s was recovered during the backup; repeat the backup"
                                            .formatted(partition.id()))
                            .in(partition.id()));
        }
    }
}
