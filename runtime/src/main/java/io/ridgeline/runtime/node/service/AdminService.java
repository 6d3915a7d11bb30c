package io.ridgeline.runtime.node.service;

import static io.ridgeline.runtime.call.UnaryResponses.answer;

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
import io.ridgeline.api.v1.NodeDetails;
import io.ridgeline.api.v1.ReadTransactionsRequest;
import io.ridgeline.api.v1.RecordBackupRequest;
import io.ridgeline.api.v1.RecordBackupResponse;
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
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.backup.BackupCalls;
import io.ridgeline.runtime.command.OperatorCommands;
import io.ridgeline.runtime.layout.LayoutCalls;
import io.ridgeline.runtime.monitoring.MonitoringCalls;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.repair.RepairCalls;

/// The gRPC service for operators.
@GrpcService
public final class AdminService extends AdminGrpc.AdminImplBase {
    private final AuditLog audit;
    private final MonitoringCalls monitoring;
    private final ReadService reads;
    private final OperatorCommands commands;
    private final RepairCalls repairs;
    private final LayoutCalls layouts;
    private final BackupCalls backups;

    AdminService(Node node, MonitoringCalls monitoring, AuditLog audit) {
        this.audit = audit;
        this.monitoring = monitoring;
        reads = node.features().reads();
        commands = node.features().commands();
        repairs = node.features().repairs();
        layouts = node.features().layouts();
        backups = node.features().backups();
    }

    @Override
    public void getStatus(GetStatusRequest request, StreamObserver<GetStatusResponse> observer) {
        answer(observer, monitoring::status);
    }

    @Override
    public void getNodeDetails(
            GetNodeDetailsRequest request, StreamObserver<NodeDetails> observer) {
        answer(observer, monitoring::details);
    }

    @Override
    public void listSubscribers(
            ListSubscribersRequest request, StreamObserver<ListSubscribersResponse> observer) {
        answer(observer, () -> monitoring.subscribers(request, CallAccess.current()));
    }

    @Override
    public void listLocks(ListLocksRequest request, StreamObserver<ListLocksResponse> observer) {
        answer(observer, () -> monitoring.locks(CallAccess.current()));
    }

    @Override
    public void listAuditRecords(
            ListAuditRecordsRequest request, StreamObserver<ListAuditRecordsResponse> observer) {
        answer(observer, () -> monitoring.auditRecords(request, CallAccess.current()));
    }

    @Override
    public void getDiagnostics(
            GetDiagnosticsRequest request, StreamObserver<GetDiagnosticsResponse> observer) {
        answer(observer, () -> monitoring.diagnostics(CallAccess.current()));
    }

    @Override
    public void listStreams(
            ListStreamsRequest request, StreamObserver<ListStreamsResponse> observer) {
        answer(observer, () -> reads.listStreams(request, CallAccess.current()));
    }

    @Override
    public void transferPartition(
            TransferPartitionRequest request, StreamObserver<TransferPartitionResponse> observer) {
        answer(observer, () -> audit.run(request, () -> commands.transfer(request)));
    }

    @Override
    public void changeQuorum(
            ChangeQuorumRequest request, StreamObserver<ChangeQuorumResponse> observer) {
        answer(observer, () -> audit.run(request, () -> commands.changeQuorum(request)));
    }

    @Override
    public void finishUpgrade(
            FinishUpgradeRequest request, StreamObserver<FinishUpgradeResponse> observer) {
        answer(observer, () -> audit.run(request, () -> commands.finishUpgrade(request)));
    }

    @Override
    public void verifyReplica(
            VerifyReplicaRequest request, StreamObserver<VerifyReplicaResponse> observer) {
        answer(
                observer,
                () ->
                        audit.runIfChanged(
                                request,
                                CallAccess.current(),
                                response -> response.getRepairedEntries() > 0,
                                () -> repairs.verify(request)));
    }

    @Override
    public void changeReplica(
            ChangeReplicaRequest request, StreamObserver<ChangeReplicaResponse> observer) {
        answer(observer, () -> audit.run(request, () -> repairs.change(request)));
    }

    @Override
    public void syncReplica(
            SyncReplicaRequest request, StreamObserver<SyncReplicaResponse> observer) {
        answer(observer, () -> audit.run(request, () -> repairs.sync(request)));
    }

    @Override
    public void recoverPartition(
            RecoverPartitionRequest request, StreamObserver<RecoverPartitionResponse> observer) {
        answer(observer, () -> audit.run(request, () -> repairs.recover(request)));
    }

    @Override
    public void rejoinPartition(
            RejoinPartitionRequest request, StreamObserver<RejoinPartitionResponse> observer) {
        answer(observer, () -> audit.run(request, () -> repairs.rejoin(request)));
    }

    @Override
    public void exportReplica(
            ExportReplicaRequest request, StreamObserver<ExportReplicaResponse> observer) {
        answer(observer, () -> repairs.export(request, CallAccess.current()));
    }

    @Override
    public void skipEvent(SkipEventRequest request, StreamObserver<SkipEventResponse> observer) {
        answer(
                observer,
                () -> audit.run(request, () -> repairs.skip(request, CallAccess.current())));
    }

    @Override
    public void getLayout(GetLayoutRequest request, StreamObserver<Layout> observer) {
        answer(observer, layouts::describe);
    }

    @Override
    public void changeLayout(
            ChangeLayoutRequest request, StreamObserver<ChangeLayoutResponse> observer) {
        answer(observer, () -> audit.run(request, () -> layouts.change(request)));
    }

    @Override
    public void getBackupPoint(
            GetBackupPointRequest request, StreamObserver<BackupPoint> observer) {
        answer(observer, () -> backups.point(request, CallAccess.current()));
    }

    @Override
    public void readTransactions(
            ReadTransactionsRequest request, StreamObserver<TransactionPage> observer) {
        answer(observer, () -> backups.transactions(request, CallAccess.current()));
    }

    @Override
    public void listTimeMarks(ListTimeMarksRequest request, StreamObserver<TimeMarkPage> observer) {
        answer(observer, () -> backups.timeMarks(request, CallAccess.current()));
    }

    @Override
    public void recordBackup(
            RecordBackupRequest request, StreamObserver<RecordBackupResponse> observer) {
        answer(observer, () -> backups.record(request, CallAccess.current()));
    }

    @Override
    public void beginRestore(
            BeginRestoreRequest request, StreamObserver<BeginRestoreResponse> observer) {
        // Skipped events name their streams, which the audit log must not reveal.
        answer(
                observer,
                () ->
                        audit.run(
                                request.toBuilder().clearSkipped().build(),
                                () -> backups.begin(request, CallAccess.current())));
    }

    @Override
    public void restoreTransactions(
            RestoreTransactionsRequest request,
            StreamObserver<RestoreTransactionsResponse> observer) {
        answer(observer, () -> backups.restore(request, CallAccess.current()));
    }

    @Override
    public void finishRestore(
            FinishRestoreRequest request, StreamObserver<FinishRestoreResponse> observer) {
        answer(
                observer,
                () -> audit.run(request, () -> backups.finish(request, CallAccess.current())));
    }
}
