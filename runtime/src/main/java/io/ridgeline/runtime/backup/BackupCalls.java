package io.ridgeline.runtime.backup;

import io.grpc.Deadline;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.BeginRestoreRequest;
import io.ridgeline.api.v1.BeginRestoreResponse;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.FinishRestoreRequest;
import io.ridgeline.api.v1.FinishRestoreResponse;
import io.ridgeline.api.v1.GetBackupPointRequest;
import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.api.v1.ListTimeMarksRequest;
import io.ridgeline.api.v1.ReadTransactionsRequest;
import io.ridgeline.api.v1.RecordBackupRequest;
import io.ridgeline.api.v1.RecordBackupResponse;
import io.ridgeline.api.v1.RestoreTransactionsRequest;
import io.ridgeline.api.v1.RestoreTransactionsResponse;
import io.ridgeline.api.v1.TimeMarkPage;
import io.ridgeline.api.v1.TransactionPage;
import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.engine.state.SkippedEvents;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.UnaryMethod;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.call.CallDeadlines;
import io.ridgeline.runtime.command.ShardCommands;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.spi.event.Transaction;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// The calls of `ridgeline backup` and `ridgeline restore`. Thread-safe; no method blocks. Methods
/// throw [RefusedException], or their futures fail with it.
public final class BackupCalls {
    private static final Duration PACKING_WAIT_MAX = Duration.ofSeconds(2);
    private static final long PACKING_POLL_MILLIS = 20;

    private final NodeContext context;
    private final BackupReads reads;
    private final ShardCommands commands;
    private final Executor fileThread;
    private volatile @Nullable TimeMarkLog timeMarks;
    private volatile @Nullable LastBackup lastBackup;

    /// Refuses all calls until the node has opened its partitions.
    public BackupCalls(NodeContext context, ReadService reads, ShardCommands commands) {
        this.context = context;
        this.reads =
                new BackupReads(
                        context,
                        reads,
                        new BackupThrottle(
                                () -> countEvents(context.partitions()),
                                System::nanoTime,
                                reads.executor(),
                                context.threads().pool("backup", 1)));
        this.commands = commands;
        fileThread = context.threads().pool("backup-files", 1);
    }

    private static long countEvents(PartitionTable partitions) {
        return partitions.all().stream()
                .mapToLong(each -> each.published().lastSequence() + 1)
                .sum();
    }

    /// Begins to use the files in a data folder.
    public void start(Path dataFolder, PartitionTable partitions) {
        lastBackup = new LastBackup(dataFolder, partitions.clusterId());
        timeMarks = new TimeMarkLog(dataFolder.resolve("time-marks"), partitions.clusterId());
    }

    /// Adds the original cluster to a status, and a warning until the restore is finished.
    public static void describeRestore(
            PartitionTable partitions, GetStatusResponse.Builder status) {
        boolean isRestoring = false;
        for (Partition partition : partitions.all()) {
            Origin origin = partition.published().origin();
            if (origin != null && partition.servesReads()) {
                // A child has no ancestors until its own restore begins.
                origin.ancestors().stream()
                        .findFirst()
                        .ifPresent(first -> status.setRestoredFrom(first.cluster().toString()));
                isRestoring |= !origin.finished();
            }
        }
        if (isRestoring) {
            status.addWarnings(
                    "a restore is not finished, so clients are refused; wait for 'ridgeline restore', or repeat it");
        }
    }

    /// {@return the methods of the service `Admin` that these calls answer}
    public List<UnaryMethod<?, ?>> methods(AuditLog audit) {
        return List.of(
                new UnaryMethod<>(AdminGrpc.getGetBackupPointMethod(), this::point),
                new UnaryMethod<>(AdminGrpc.getReadTransactionsMethod(), this::transactions),
                new UnaryMethod<>(AdminGrpc.getListTimeMarksMethod(), this::timeMarks),
                new UnaryMethod<>(AdminGrpc.getRecordBackupMethod(), this::record),
                // Skipped events name their streams, which the audit log must not reveal.
                new UnaryMethod<>(
                        AdminGrpc.getBeginRestoreMethod(),
                        audit.audited(
                                this::begin,
                                request -> request.toBuilder().clearSkipped().build())),
                new UnaryMethod<>(AdminGrpc.getRestoreTransactionsMethod(), this::restore),
                new UnaryMethod<>(AdminGrpc.getFinishRestoreMethod(), audit.audited(this::finish)));
    }

    /// {@return the state of a partition, with all events and skips that were acknowledged before}
    public CompletableFuture<BackupPoint> point(GetBackupPointRequest request, CallAccess caller) {
        caller.requireAllEvents("GetBackupPoint");
        return reads.point(request);
    }

    /// {@return a page of confirmed transactions}
    public CompletableFuture<TransactionPage> transactions(
            ReadTransactionsRequest request, CallAccess caller) {
        caller.requireAllEvents("ReadTransactions");
        return reads.transactions(request);
    }

    /// {@return a page of this node's time marks}
    public CompletableFuture<TimeMarkPage> timeMarks(
            ListTimeMarksRequest request, CallAccess caller) {
        caller.requireAllEvents("ListTimeMarks");
        TimeMarkLog marks = Require.started(timeMarks);
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return marks.read(request);
                    } catch (IOException e) {
                        throw RefusedException.of(
                                ErrorCode.DAMAGED,
                                "cannot read the time marks (%s); check the data folder"
                                        .formatted(e));
                    }
                },
                fileThread);
    }

    /// Stores the time of a complete backup.
    public CompletableFuture<RecordBackupResponse> record(
            RecordBackupRequest request, CallAccess caller) {
        caller.requireAllEvents("RecordBackup");
        if (request.getTimeMillis() <= 0) {
            throw RefusedException.of(
                    ErrorCode.INVALID_REQUEST,
                    "time_millis is %d, expected a time above 0"
                            .formatted(request.getTimeMillis()));
        }
        LastBackup last = Require.started(lastBackup);
        return CompletableFuture.supplyAsync(
                () -> {
                    last.record(request.getTimeMillis(), context.wallClock().millis());
                    return RecordBackupResponse.getDefaultInstance();
                },
                fileThread);
    }

    /// {@return the time of the last backup in milliseconds since 1970; 0 if none is known}
    public long lastBackupMillis() {
        LastBackup last = lastBackup;
        return last == null ? 0 : last.timeMillis();
    }

    /// Reserves a partition for a restore.
    public CompletableFuture<BeginRestoreResponse> begin(
            BeginRestoreRequest request, CallAccess caller) {
        caller.requireAllWrites("BeginRestore");
        Partition partition = target(request.getPartition());
        Origin origin = RestoreParser.origin(request);
        SkippedEvents skipped = RestoreParser.skipped(request);
        return commands.execute(
                        partition,
                        reply ->
                                new AdminCommand.BeginRestore(
                                        partition.id(),
                                        origin,
                                        skipped,
                                        request.getDryRun(),
                                        reply),
                        BeginRestoreResponse.newBuilder())
                .thenApply(response ->
                        response.setNextSequence(partition.published().lastSequence() + 1).build());
    }

    /// Appends transactions of a backup.
    public CompletableFuture<RestoreTransactionsResponse> restore(
            RestoreTransactionsRequest request, CallAccess caller) {
        caller.requireAllWrites("RestoreTransactions");
        Partition partition = target(request.getPartition());
        UUID id = RestoreParser.restoreId(request.getRestoreId());
        List<Transaction> transactions = RestoreParser.transactions(request, context.partitions());
        Deadline answerBy = CallDeadlines.halfway(PACKING_WAIT_MAX);
        return commands.execute(
                        partition,
                        reply ->
                                new AdminCommand.RestoreTransactions(
                                        partition.id(), id, transactions, reply),
                        RestoreTransactionsResponse.getDefaultInstance())
                .thenCompose(response ->
                        afterPacking(partition.loop(), answerBy).thenApply(_ -> response));
    }

    /// Holds the caller back while the storage packs earlier events, so that a restore needs little
    /// more space than its source.
    private static CompletableFuture<@Nullable Void> afterPacking(
            ShardLoop loop, Deadline deadline) {
        if (!loop.isPackingBehind() || deadline.isExpired()) {
            return CompletableFuture.completedFuture(null);
        }
        return CompletableFuture.runAsync(
                        () -> {},
                        CompletableFuture.delayedExecutor(
                                PACKING_POLL_MILLIS, TimeUnit.MILLISECONDS))
                .thenCompose(_ -> afterPacking(loop, deadline));
    }

    /// Opens a restored partition to clients.
    public CompletableFuture<FinishRestoreResponse> finish(
            FinishRestoreRequest request, CallAccess caller) {
        caller.requireAllWrites("FinishRestore");
        Partition partition = target(request.getPartition());
        UUID id = RestoreParser.restoreId(request.getRestoreId());
        return commands.execute(
                partition,
                reply -> new AdminCommand.FinishRestore(partition.id(), id, reply),
                FinishRestoreResponse.getDefaultInstance());
    }

    private Partition target(int number) {
        Partition partition = commands.partition(number);
        if (partition.id().isSystem()) {
            throw new RefusedException(PartitionRefusals.unknown(partition.id()));
        }
        commands.requireLocal(partition);
        return partition;
    }
}
