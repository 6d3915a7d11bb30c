package io.ridgeline.runtime.service;

import io.grpc.stub.StreamObserver;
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
import io.ridgeline.api.v1.RestoreTransactionsRequest;
import io.ridgeline.api.v1.RestoreTransactionsResponse;
import io.ridgeline.api.v1.TimeMarkPage;
import io.ridgeline.api.v1.TransactionPage;
import io.ridgeline.engine.state.Origin;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.node.RunningNode;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jboss.logging.Logger;

/// The calls of `ridgeline backup` and `ridgeline restore`. Blocks no thread.
final class BackupCalls {
    private static final Logger LOG = Logger.getLogger(BackupCalls.class);

    private final Node node;
    private final Supplier<OperatorCommands> commands;

    BackupCalls(Node node, Supplier<OperatorCommands> commands) {
        this.node = node;
        this.commands = commands;
    }

    /// Adds the original cluster to a status, and a warning until the restore is finished.
    static void describeRestore(PartitionTable partitions, GetStatusResponse.Builder status) {
        boolean isRestoring = false;
        for (Partition partition : partitions.all()) {
            Origin origin = partition.published().origin();
            if (origin != null && partition.servesReads()) {
                status.setRestoredFrom(origin.ancestors().getFirst().cluster().toString());
                isRestoring |= !origin.finished();
            }
        }
        if (isRestoring) {
            status.addWarnings(
                    "a restore is not finished, so clients are refused; wait for 'ridgeline restore', or repeat it");
        }
    }

    void point(GetBackupPointRequest request, StreamObserver<BackupPoint> observer) {
        read("GetBackupPoint", _ -> node.reads().backups().point(request), observer);
    }

    void transactions(ReadTransactionsRequest request, StreamObserver<TransactionPage> observer) {
        read("ReadTransactions", _ -> node.reads().backups().transactions(request), observer);
    }

    void timeMarks(ListTimeMarksRequest request, StreamObserver<TimeMarkPage> observer) {
        read("ListTimeMarks", running -> running.timeMarks().list(request), observer);
    }

    void begin(BeginRestoreRequest request, StreamObserver<BeginRestoreResponse> observer) {
        write(
                "BeginRestore",
                each -> each.execute(request),
                () ->
                        BeginRestoreResponse.newBuilder()
                                .setNextSequence(
                                        commands.get().nextSequence(request.getPartition()))
                                .build(),
                observer);
    }

    void restore(
            RestoreTransactionsRequest request,
            StreamObserver<RestoreTransactionsResponse> observer) {
        write(
                "RestoreTransactions",
                each -> each.execute(request),
                RestoreTransactionsResponse::getDefaultInstance,
                observer);
    }

    void finish(FinishRestoreRequest request, StreamObserver<FinishRestoreResponse> observer) {
        write(
                "FinishRestore",
                each -> each.execute(request),
                FinishRestoreResponse::getDefaultInstance,
                observer);
    }

    private <R> void read(
            String method,
            Function<RunningNode, CompletableFuture<R>> call,
            StreamObserver<R> observer) {
        answer(
                () -> {
                    CallAccess.current().requireAllEvents(method);
                    RunningNode running = node.running();
                    if (running == null) {
                        throw new RefusedException(Refusal.starting());
                    }
                    return call.apply(running);
                },
                observer);
    }

    private <R> void write(
            String method,
            Function<OperatorCommands, CompletableFuture<Optional<Refusal>>> command,
            Supplier<R> response,
            StreamObserver<R> observer) {
        answer(
                () -> {
                    CallAccess.current().requireAllWrites(method);
                    return command.apply(commands.get())
                            .thenApply(refusal -> {
                                if (refusal.isPresent()) {
                                    throw new RefusedException(refusal.get());
                                }
                                return response.get();
                            });
                },
                observer);
    }

    private <R> void answer(Supplier<CompletableFuture<R>> call, StreamObserver<R> observer) {
        try {
            CompletableFuture<?> _ =
                    call.get()
                            .whenComplete((response, failure) -> {
                                if (failure == null) {
                                    observer.onNext(response);
                                    observer.onCompleted();
                                } else {
                                    observer.onError(
                                            refusal(
                                                            Objects.requireNonNullElse(
                                                                    failure.getCause(), failure))
                                                    .toException());
                                }
                            });
        } catch (RuntimeException e) {
            observer.onError(refusal(e).toException());
        }
    }

    private Refusal refusal(Throwable failure) {
        if (failure instanceof RefusedException refused) {
            return refused.refusal();
        } else if (node.isStopping()) {
            return Refusal.stopping();
        }
        LOG.error("internal error during a backup or restore; please report it", failure);
        return Refusal.of(ErrorCode.INTERNAL, "internal error: " + failure);
    }
}
