package io.ridgeline.runtime.monitoring;

import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GetDiagnosticsResponse;
import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.api.v1.ListAuditRecordsRequest;
import io.ridgeline.api.v1.ListAuditRecordsResponse;
import io.ridgeline.api.v1.ListLocksResponse;
import io.ridgeline.api.v1.ListSubscribersRequest;
import io.ridgeline.api.v1.ListSubscribersResponse;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.api.v1.Subscriber;
import io.ridgeline.engine.request.KeyLock;
import io.ridgeline.engine.shard.Shard;
import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.UnaryMethod;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.call.BlockingCalls;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.runtime.subscribe.SubscriberProgress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/// The calls of operators that show the state of the node. Thread-safe; no method blocks. Methods
/// throw [RefusedException], or their futures fail with it.
public record MonitoringCalls(
        MonitoredNode node,
        AccessControl access,
        AuditLog audit,
        NodeMonitor monitor,
        Diagnostics diagnostics,
        BlockingCalls queries) {
    private static final int PAGE_BYTES_MAX = 512 << 10;
    private static final int LOCKS_MAX = 1_000;
    private static final long SHARD_SECONDS = 3;

    /// {@return the methods of the service `Admin` that these calls answer}
    public List<UnaryMethod<?, ?>> methods() {
        return List.of(
                new UnaryMethod<>(AdminGrpc.getGetStatusMethod(), (_, _) -> status()),
                new UnaryMethod<>(AdminGrpc.getGetNodeDetailsMethod(), (_, _) -> details()),
                new UnaryMethod<>(AdminGrpc.getListSubscribersMethod(), this::subscribers),
                new UnaryMethod<>(AdminGrpc.getListLocksMethod(), (_, caller) -> locks(caller)),
                new UnaryMethod<>(AdminGrpc.getListAuditRecordsMethod(), this::auditRecords),
                new UnaryMethod<>(
                        AdminGrpc.getGetDiagnosticsMethod(), (_, caller) -> diagnostics(caller)));
    }

    /// {@return the state of the node and its replicas at the moment}
    public CompletableFuture<GetStatusResponse> status() {
        return new StatusReport(node, access).collect();
    }

    /// {@return the last sample of the monitor}
    public CompletableFuture<NodeDetails> details() {
        return queries.run(() ->
                monitor.details().orElseThrow(() -> new RefusedException(Refusal.starting())));
    }

    /// {@return a page of the open subscriptions}
    public CompletableFuture<ListSubscribersResponse> subscribers(
            ListSubscribersRequest request, CallAccess viewer) {
        return queries.run(() -> listSubscribers(request, viewer));
    }

    /// {@return the oldest locks of the partitions that are coordinated here}
    public CompletableFuture<ListLocksResponse> locks(CallAccess viewer) {
        RunningNode running = Require.started(node.running());
        return queries.run(() -> listLocks(running, viewer));
    }

    /// {@return the selected audit records}
    public CompletableFuture<ListAuditRecordsResponse> auditRecords(
            ListAuditRecordsRequest request, CallAccess viewer) {
        return queries.run(() ->
                ListAuditRecordsResponse.newBuilder()
                        .addAllRecords(audit.list(request, viewer).join())
                        .build());
    }

    /// {@return the material for a bug report}
    public CompletableFuture<GetDiagnosticsResponse> diagnostics(CallAccess viewer) {
        // The log and the metrics name streams.
        viewer.requireOperatorOfAllStreams("collect diagnostics");
        return queries.run(() ->
                GetDiagnosticsResponse.newBuilder().putAllFiles(diagnostics.collect()).build());
    }

    private ListSubscribersResponse listSubscribers(
            ListSubscribersRequest request, CallAccess viewer) {
        List<SubscriberProgress> remaining =
                node.subscriptions().subscribers().stream()
                        .filter(each -> each.number() >= request.getPageToken())
                        .sorted(Comparator.comparingLong(SubscriberProgress::number))
                        .toList();
        ListSubscribersResponse.Builder page = ListSubscribersResponse.newBuilder();
        int bytes = 0;
        for (SubscriberProgress each : remaining) {
            if (bytes >= PAGE_BYTES_MAX) {
                return page.setNextPageToken(each.number()).build();
            }
            Subscriber subscriber = each.describe(node.configuration().node(), viewer);
            bytes += subscriber.getSerializedSize();
            page.addSubscribers(subscriber);
        }
        return page.build();
    }

    private static ListLocksResponse listLocks(RunningNode running, CallAccess viewer) {
        List<KeyLock> locks = new ArrayList<>();
        for (ShardLoop loop : running.loops()) {
            try {
                locks.addAll(
                        loop.ask(Shard::locks).orTimeout(SHARD_SECONDS, TimeUnit.SECONDS).join());
            } catch (CompletionException _) {
                throw RefusedException.of(
                        ErrorCode.NOT_READY,
                        "bucket "
                                + loop.bucketNumber()
                                + " does not answer; see 'ridgeline health'");
            }
        }
        long now = System.nanoTime();
        ListLocksResponse.Builder response = ListLocksResponse.newBuilder();
        locks.sort(Comparator.comparingLong(lock -> lock.sinceNanos() - now));
        for (KeyLock lock : locks.subList(0, Math.min(LOCKS_MAX, locks.size()))) {
            response.addLocksBuilder()
                    .setTransaction(lock.attempt().transaction())
                    .setPartitionKey(viewer.canSee(lock.key()) ? lock.key() : "")
                    .setPartition(lock.partition().value())
                    .setDecidingPartition(
                            running.partitions().ofKey(lock.attempt().decidingKey()).id().value())
                    .setAgeSeconds((now - lock.sinceNanos()) / 1e9);
        }
        return response.build();
    }
}
