package io.ridgeline.admin;

import io.grpc.MethodDescriptor;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.BeginRestoreRequest;
import io.ridgeline.api.v1.FinishRestoreRequest;
import io.ridgeline.api.v1.GetBackupPointRequest;
import io.ridgeline.api.v1.ListTimeMarksRequest;
import io.ridgeline.api.v1.ReadTransactionsRequest;
import io.ridgeline.api.v1.RecordBackupRequest;
import io.ridgeline.api.v1.RestoreTransactionsRequest;
import io.ridgeline.api.v1.StoredTransaction;
import io.ridgeline.api.v1.TimeMarkPage;
import io.ridgeline.client.ClusterCalls;
import io.ridgeline.client.RidgelineException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/// Reads and restores the transactions of partitions, for `ridgeline backup` and `ridgeline
/// restore`. Needs the role `operator`, and access to all streams. Thread-safe, with one call at a
/// time for each partition.
///
/// All methods block, try other nodes until the timeout of the client, and then throw
/// [RidgelineException]. They can be repeated safely. Arguments and results are the messages of
/// `backup.proto`, which documents their fields.
public final class Backups {
    private static final Duration MEMBER_TIMEOUT = Duration.ofSeconds(15);

    private final ClusterCalls calls;

    Backups(ClusterCalls calls) {
        this.calls = calls;
    }

    /// {@return the end of a partition, which includes every event that was acknowledged before}
    ///
    /// @param partition the number of the partition
    public BackupPoint point(int partition) {
        return point(partition, 0);
    }

    /// {@return the end of a partition at a cut, which is one point in time for all partitions}
    /// Waits until no earlier event can follow.
    ///
    /// @param partition the number of the partition
    /// @param cut the highest `clock` of the points of all partitions; 0 for the present end
    public BackupPoint point(int partition, long cut) {
        return point(GetBackupPointRequest.newBuilder().setPartition(partition).setCut(cut));
    }

    /// {@return the end of a partition, once the transactions over several keys that are open in it
    /// have ended}
    ///
    /// @param partition the number of the partition
    public BackupPoint pointAfterTransactions(int partition) {
        return point(
                GetBackupPointRequest.newBuilder()
                        .setPartition(partition)
                        .setAwaitTransactions(true));
    }

    private BackupPoint point(GetBackupPointRequest.Builder request) {
        return ClusterCalls.await(
                calls.askAny(AdminGrpc.getGetBackupPointMethod(), request.build()));
    }

    /// {@return a page of a partition's stored transactions, with at least one} Fails with
    /// [ErrorCode#HISTORY_MISMATCH] if the partition was recovered since the backup point.
    ///
    /// @param point names the partition and its history
    /// @param fromSequence a sequence in the first transaction
    /// @param lastSequence the highest sequence at which a returned transaction may begin
    public List<StoredTransaction> read(BackupPoint point, long fromSequence, long lastSequence) {
        ReadTransactionsRequest request =
                ReadTransactionsRequest.newBuilder()
                        .setPartition(point.getPartition())
                        .setHistory(point.getHistory())
                        .setFromSequence(fromSequence)
                        .setLastSequence(lastSequence)
                        .build();
        return ClusterCalls.await(
                        calls.askCoordinator(
                                point.getPartition(),
                                AdminGrpc.getReadTransactionsMethod(),
                                request))
                .getTransactionsList();
    }

    /// Reads the time marks of all nodes. A time mark records where a replica ended at some time.
    ///
    /// @param fromMillis the time of the first mark to read, by the name of the node; all marks of
    ///   other nodes are read
    /// @param pages receives the name of a node and a page with at least one mark
    /// @return the names of the nodes that did not answer, sorted
    public List<String> timeMarks(
            Map<String, Long> fromMillis, BiConsumer<String, TimeMarkPage> pages) {
        List<String> silent = new ArrayList<>();
        new TreeMap<>(ClusterCalls.await(calls.memberAddresses()))
                .forEach((node, address) -> {
                    ListTimeMarksRequest.Builder request =
                            ListTimeMarksRequest.newBuilder()
                                    .setFromMillis(fromMillis.getOrDefault(node, 0L));
                    try {
                        do {
                            TimeMarkPage page =
                                    ClusterCalls.await(
                                            calls.askMember(
                                                    node,
                                                    address,
                                                    AdminGrpc.getListTimeMarksMethod(),
                                                    request.build(),
                                                    MEMBER_TIMEOUT));
                            if (page.getMarksCount() > 0) {
                                pages.accept(node, page);
                            }
                            request.setPageToken(page.getNextPageToken());
                        } while (request.getPageToken() != 0);
                    } catch (RidgelineException e) {
                        silent.add(node);
                    }
                });
        return silent;
    }

    /// Tells all nodes that a backup is complete, for the metric of the backup's age. Asks each
    /// node once.
    ///
    /// @param time the earliest time of the backup's points
    /// @return the names of the nodes that have stored the time, sorted
    public List<String> recordBackup(Instant time) {
        RecordBackupRequest request =
                RecordBackupRequest.newBuilder().setTimeMillis(time.toEpochMilli()).build();
        Map<String, CompletableFuture<Boolean>> answers = new TreeMap<>();
        ClusterCalls.await(calls.memberAddresses())
                .forEach((node, address) ->
                        answers.put(
                                node,
                                calls.askMember(
                                                node,
                                                address,
                                                AdminGrpc.getRecordBackupMethod(),
                                                request,
                                                MEMBER_TIMEOUT)
                                        .handle((response, failed) -> failed == null)));
        answers.values().removeIf(answer -> !ClusterCalls.await(answer));
        return List.copyOf(answers.keySet());
    }

    /// Begins or resumes the restore of a partition. Fails with [ErrorCode#COMMAND_REFUSED] if the
    /// partition has already been used for anything else.
    ///
    /// @param request describes the restore
    /// @return the sequence at which to continue
    public long beginRestore(BeginRestoreRequest request) {
        if (request.getDryRun()) {
            return ClusterCalls.await(
                            calls.askCoordinator(
                                    request.getPartition(),
                                    AdminGrpc.getBeginRestoreMethod(),
                                    request))
                    .getNextSequence();
        }
        return command(AdminGrpc.getBeginRestoreMethod(), request, request.getPartition())
                .getNextSequence();
    }

    /// Appends transactions of a backup, and returns once they are confirmed.
    ///
    /// @param request the next transactions of a partition
    public void restore(RestoreTransactionsRequest request) {
        command(AdminGrpc.getRestoreTransactionsMethod(), request, request.getPartition());
    }

    /// Opens a restored partition to clients. Fails with [ErrorCode#COMMAND_REFUSED] if events are
    /// missing.
    ///
    /// @param request names the partition
    public void finishRestore(FinishRestoreRequest request) {
        command(AdminGrpc.getFinishRestoreMethod(), request, request.getPartition());
    }

    private <Q, R> R command(MethodDescriptor<Q, R> method, Q request, int partition) {
        return ClusterCalls.await(calls.commandAtCoordinator(partition, method, request));
    }
}
