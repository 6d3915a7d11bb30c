package io.ridgeline.runtime.service;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.BackupPoint;
import io.ridgeline.api.v1.BeginRestoreRequest;
import io.ridgeline.api.v1.BeginRestoreResponse;
import io.ridgeline.api.v1.ChangeLayoutRequest;
import io.ridgeline.api.v1.ChangeLayoutResponse;
import io.ridgeline.api.v1.ChangeQuorumRequest;
import io.ridgeline.api.v1.ChangeQuorumResponse;
import io.ridgeline.api.v1.ChangeReplicaRequest;
import io.ridgeline.api.v1.ChangeReplicaResponse;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.ExportReplicaRequest;
import io.ridgeline.api.v1.ExportReplicaResponse;
import io.ridgeline.api.v1.FinishRestoreRequest;
import io.ridgeline.api.v1.FinishRestoreResponse;
import io.ridgeline.api.v1.FinishUpgradeRequest;
import io.ridgeline.api.v1.FinishUpgradeResponse;
import io.ridgeline.api.v1.GetBackupPointRequest;
import io.ridgeline.api.v1.GetDiagnosticsRequest;
import io.ridgeline.api.v1.GetDiagnosticsResponse;
import io.ridgeline.api.v1.GetLayoutRequest;
import io.ridgeline.api.v1.GetNodeDetailsRequest;
import io.ridgeline.api.v1.GetStatusRequest;
import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.api.v1.Layout;
import io.ridgeline.api.v1.ListAuditRecordsRequest;
import io.ridgeline.api.v1.ListAuditRecordsResponse;
import io.ridgeline.api.v1.ListLocksRequest;
import io.ridgeline.api.v1.ListLocksResponse;
import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.api.v1.ListStreamsResponse;
import io.ridgeline.api.v1.ListSubscribersRequest;
import io.ridgeline.api.v1.ListSubscribersResponse;
import io.ridgeline.api.v1.ListTimeMarksRequest;
import io.ridgeline.api.v1.MemberStatus;
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.api.v1.ReadTransactionsRequest;
import io.ridgeline.api.v1.RecoverPartitionRequest;
import io.ridgeline.api.v1.RecoverPartitionResponse;
import io.ridgeline.api.v1.RejoinPartitionRequest;
import io.ridgeline.api.v1.RejoinPartitionResponse;
import io.ridgeline.api.v1.RestoreTransactionsRequest;
import io.ridgeline.api.v1.RestoreTransactionsResponse;
import io.ridgeline.api.v1.SkipEventRequest;
import io.ridgeline.api.v1.SkipEventResponse;
import io.ridgeline.api.v1.SyncReplicaRequest;
import io.ridgeline.api.v1.SyncReplicaResponse;
import io.ridgeline.api.v1.TimeMarkPage;
import io.ridgeline.api.v1.TransactionPage;
import io.ridgeline.api.v1.TransferPartitionRequest;
import io.ridgeline.api.v1.TransferPartitionResponse;
import io.ridgeline.api.v1.VerifyReplicaRequest;
import io.ridgeline.api.v1.VerifyReplicaResponse;
import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.state.PartitionStatus.ReplicaStatus;
import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.audit.AuditLog;
import io.ridgeline.runtime.layout.LayoutService;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.node.NodeVersion;
import io.ridgeline.runtime.node.RunningNode;
import io.ridgeline.runtime.read.StreamListing;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.runtime.verify.ReplicaVerifier;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.storage.StorageException;
import io.ridgeline.spi.topology.Health;
import io.ridgeline.spi.topology.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// The gRPC service for operators.
@GrpcService
public final class AdminService extends AdminGrpc.AdminImplBase {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Node node;
    private final AccessControl access;
    private final MonitoringCalls monitoring;
    private final AuditLog audit;
    private final BackupCalls backups;
    private final BlockingCalls verifications = new BlockingCalls("verifications", 4);
    private final BlockingCalls queries = new BlockingCalls("monitoring queries", 64);
    private final BlockingCalls exports = new BlockingCalls("exports of replicas", 4);
    private final BlockingCalls layoutChanges = new BlockingCalls("changes of the layout", 16);
    private final BlockingCalls skips = new BlockingCalls("skips of events", 16);
    private final BlockingCalls streamListings = new BlockingCalls("searches for streams", 2);

    AdminService(Node node, AccessControl access, MonitoringCalls monitoring, AuditLog audit) {
        this.monitoring = monitoring;
        this.audit = audit;
        this.node = node;
        this.access = access;
        this.backups = new BackupCalls(node, this::commands);
    }

    @Override
    public void getStatus(GetStatusRequest request, StreamObserver<GetStatusResponse> observer) {
        RunningNode running = node.running();
        if (running == null) {
            observer.onNext(nodeStatus().build());
            observer.onCompleted();
            return;
        }
        List<CompletableFuture<SortedMap<PartitionId, io.ridgeline.engine.state.PartitionStatus>>>
                buckets = running.loops().stream().map(ShardLoop::status).toList();
        CompletableFuture<?> _ =
                CompletableFuture.allOf(buckets.toArray(CompletableFuture[]::new))
                        // A stalled disk must not block the caller forever.
                        .orTimeout(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS)
                        .whenComplete((_, failure) -> {
                            if (failure != null) {
                                observer.onError(notResponding());
                                return;
                            }
                            SortedMap<PartitionId, io.ridgeline.engine.state.PartitionStatus> all =
                                    new TreeMap<>();
                            buckets.forEach(each -> all.putAll(each.join()));
                            all.values()
                                    .removeIf(io.ridgeline.engine.state.PartitionStatus::planned);
                            observer.onNext(response(running, all));
                            observer.onCompleted();
                        });
    }

    @Override
    public void getNodeDetails(
            GetNodeDetailsRequest request, StreamObserver<NodeDetails> observer) {
        queries.answer(observer, monitoring::details);
    }

    @Override
    public void listSubscribers(
            ListSubscribersRequest request, StreamObserver<ListSubscribersResponse> observer) {

        queries.answer(observer, () -> monitoring.subscribers(request, CallAccess.current()));
    }

    @Override
    public void listLocks(ListLocksRequest request, StreamObserver<ListLocksResponse> observer) {
        queries.answer(observer, () -> MonitoringCalls.locks(running(), CallAccess.current()));
    }

    @Override
    public void listAuditRecords(
            ListAuditRecordsRequest request, StreamObserver<ListAuditRecordsResponse> observer) {
        queries.answer(
                observer,
                () ->
                        ListAuditRecordsResponse.newBuilder()
                                .addAllRecords(audit.list(request).join())
                                .build());
    }

    @Override
    public void getDiagnostics(
            GetDiagnosticsRequest request, StreamObserver<GetDiagnosticsResponse> observer) {
        queries.answer(
                observer,
                () -> {
                    // The log and the metrics name streams.
                    CallAccess.current().requireOperatorOfAllStreams("collect diagnostics");
                    return monitoring.diagnostics();
                });
    }

    @Override
    public void transferPartition(
            TransferPartitionRequest request, StreamObserver<TransferPartitionResponse> observer) {
        execute(
                commands -> commands.execute(request),
                TransferPartitionResponse.getDefaultInstance(),
                audit.begin(request, observer));
    }

    @Override
    public void verifyReplica(
            VerifyReplicaRequest request, StreamObserver<VerifyReplicaResponse> observer) {
        verifications.answer(
                audit.ifChanged(request, response -> response.getRepairedEntries() > 0, observer),
                () ->
                        ReplicaVerifier.verify(
                                commands().localReplica(request.getPartition()), request));
    }

    @Override
    public void listStreams(
            ListStreamsRequest request, StreamObserver<ListStreamsResponse> observer) {
        streamListings.answer(
                observer,
                () ->
                        new StreamListing(request, CallAccess.current())
                                .read(running().partitions(), running()::clientAddress));
    }

    @Override
    public void changeReplica(
            ChangeReplicaRequest request, StreamObserver<ChangeReplicaResponse> observer) {
        execute(
                commands -> commands.execute(request),
                ChangeReplicaResponse.getDefaultInstance(),
                audit.begin(request, observer));
    }

    @Override
    public void changeQuorum(
            ChangeQuorumRequest request, StreamObserver<ChangeQuorumResponse> observer) {
        execute(
                commands -> commands.execute(request),
                ChangeQuorumResponse.getDefaultInstance(),
                audit.begin(request, observer));
    }

    @Override
    public void syncReplica(
            SyncReplicaRequest request, StreamObserver<SyncReplicaResponse> observer) {
        execute(
                commands -> commands.execute(request),
                SyncReplicaResponse.getDefaultInstance(),
                audit.begin(request, observer));
    }

    @Override
    public void recoverPartition(
            RecoverPartitionRequest request, StreamObserver<RecoverPartitionResponse> observer) {
        execute(
                commands -> commands.execute(request),
                RecoverPartitionResponse.getDefaultInstance(),
                audit.begin(request, observer));
    }

    @Override
    public void rejoinPartition(
            RejoinPartitionRequest request, StreamObserver<RejoinPartitionResponse> observer) {
        execute(
                commands -> commands.execute(request),
                RejoinPartitionResponse.getDefaultInstance(),
                audit.begin(request, observer));
    }

    @Override
    public void exportReplica(
            ExportReplicaRequest request, StreamObserver<ExportReplicaResponse> observer) {
        exports.answer(
                observer,
                () -> {
                    CallAccess.current().requireAllEvents("ExportReplica");
                    return ReplicaExport.read(
                            commands().ownReplica(request.getPartition(), request.getNode()),
                            request.getFromSequence());
                });
    }

    @Override
    public void skipEvent(SkipEventRequest request, StreamObserver<SkipEventResponse> observer) {
        skips.answer(
                audit.begin(request, observer),
                () -> {
                    commands()
                            .execute(request, CallAccess.current())
                            .join()
                            .ifPresent(refusal -> {
                                throw new RefusedException(refusal);
                            });
                    return SkipEventResponse.getDefaultInstance();
                });
    }

    @Override
    public void finishUpgrade(
            FinishUpgradeRequest request, StreamObserver<FinishUpgradeResponse> observer) {
        execute(
                commands -> commands.execute(request),
                FinishUpgradeResponse.getDefaultInstance(),
                audit.begin(request, observer));
    }

    @Override
    public void getLayout(GetLayoutRequest request, StreamObserver<Layout> observer) {
        queries.answer(observer, () -> withLayouts(LayoutService::describe));
    }

    @Override
    public void changeLayout(
            ChangeLayoutRequest request, StreamObserver<ChangeLayoutResponse> observer) {
        layoutChanges.answer(
                audit.begin(request, observer),
                () -> withLayouts(layouts -> layouts.change(request)));
    }

    private <R> R withLayouts(Function<LayoutService, R> call) {
        if (node.isStopping()) {
            throw new RefusedException(Refusal.stopping());
        }
        try {
            return call.apply(running().layouts());
        } catch (StorageException e) {
            throw new RefusedException(
                    Refusal.of(
                            ErrorCode.INDETERMINATE,
                            "this node cannot read or save the layout (%s): repeat the command"
                                    .formatted(e.getMessage())));
        }
    }

    @Override
    public void getBackupPoint(
            GetBackupPointRequest request, StreamObserver<BackupPoint> observer) {
        backups.point(request, observer);
    }

    @Override
    public void readTransactions(
            ReadTransactionsRequest request, StreamObserver<TransactionPage> observer) {
        backups.transactions(request, observer);
    }

    @Override
    public void listTimeMarks(ListTimeMarksRequest request, StreamObserver<TimeMarkPage> observer) {
        backups.timeMarks(request, observer);
    }

    @Override
    public void beginRestore(
            BeginRestoreRequest request, StreamObserver<BeginRestoreResponse> observer) {
        // Skipped events name their streams, which the audit log must not reveal.
        backups.begin(request, audit.begin(request.toBuilder().clearSkipped().build(), observer));
    }

    @Override
    public void restoreTransactions(
            RestoreTransactionsRequest request,
            StreamObserver<RestoreTransactionsResponse> observer) {
        backups.restore(request, observer);
    }

    @Override
    public void finishRestore(
            FinishRestoreRequest request, StreamObserver<FinishRestoreResponse> observer) {
        backups.finish(request, audit.begin(request, observer));
    }

    /// Executes a command, and answers with the response or the reason for the failure.
    private <R> void execute(
            Function<OperatorCommands, CompletableFuture<Optional<Refusal>>> command,
            R response,
            StreamObserver<R> observer) {
        CompletableFuture<Optional<Refusal>> outcome;
        try {
            outcome = command.apply(commands());
        } catch (RefusedException e) {
            outcome = CompletableFuture.completedFuture(Optional.of(e.refusal()));
        }
        CompletableFuture<?> _ =
                outcome.thenAccept(refusal -> {
                    if (refusal.isPresent()) {
                        observer.onError(refusal.get().toException());
                        return;
                    }
                    observer.onNext(response);
                    observer.onCompleted();
                });
    }

    private RunningNode running() {
        RunningNode running = node.running();
        if (running == null) {
            throw new RefusedException(Refusal.starting());
        }
        return running;
    }

    private OperatorCommands commands() {
        RunningNode running = running();
        return new OperatorCommands(
                node.configuration().node(),
                running.partitions(),
                running::clientAddress,
                running::protocolVersions,
                TIMEOUT);
    }

    private static StatusRuntimeException notResponding() {
        return Refusal.of(ErrorCode.NOT_READY, "a bucket does not respond; its disk may be stalled")
                .toException();
    }

    private GetStatusResponse.Builder nodeStatus() {
        return GetStatusResponse.newBuilder()
                .setNode(node.configuration().values().node())
                .setVersion(NodeVersion.text())
                .setReady(node.isReady())
                .addAllWarnings(access.warnings());
    }

    private GetStatusResponse response(
            RunningNode running,
            SortedMap<PartitionId, io.ridgeline.engine.state.PartitionStatus> partitions) {
        GetStatusResponse.Builder response = nodeStatus().setCluster(running.clusterId());
        BackupCalls.describeRestore(running.partitions(), response);
        partitions.forEach((id, each) -> {
            if (id.isSystem()) {
                response.setSystemPartition(PartitionStatusMapper.toMessage(each));
            } else {
                response.addPartitions(PartitionStatusMapper.toMessage(each));
            }
        });
        for (Member member : running.members()) {
            NodeId name = member.node();
            MemberStatus.Builder status =
                    MemberStatus.newBuilder()
                            .setNode(name.name())
                            .setState(state(member, running, partitions))
                            .setStartedAtMillis(running.startedAtMillis(member))
                            .setClientAddress(running.clientAddress(name));
            running.protocolVersions(member)
                    .ifPresent(versions ->
                            status.setProtocolMin(versions.min())
                                    .setProtocolMax(versions.max())
                                    .setProtocol(Protocol.VERSIONS.shared(versions).orElse(0)));
            response.addMembers(status);
        }
        return response.build();
    }

    /// {@return `alive` if this node is connected to a member and its engine hears it; `suspect` if
    /// only one of the two holds, or only the topology plugin sees the member; else `down`}
    ///
    /// The engine exchanges heartbeats only with members that share a partition with this node. For
    /// others, only the connection counts.
    private String state(
            Member member,
            RunningNode running,
            SortedMap<PartitionId, io.ridgeline.engine.state.PartitionStatus> partitions) {
        NodeId name = member.node();
        if (name.equals(node.configuration().node())) {
            return "alive";
        }
        List<ReplicaStatus> shared =
                partitions.values().stream()
                        .flatMap(partition -> partition.replicas().stream())
                        .filter(replica -> replica.node().equals(name))
                        .toList();
        boolean connected = running.isConnected(name);
        boolean heard =
                shared.isEmpty() ? connected : shared.stream().anyMatch(ReplicaStatus::alive);
        if (connected && heard) {
            return "alive";
        }
        return connected || heard || member.health() == Health.ALIVE ? "suspect" : "down";
    }
}
