package io.ridgeline.runtime.node.service;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.runtime.access.Command;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.backup.BackupCalls;
import io.ridgeline.runtime.command.OperatorCommands;
import io.ridgeline.runtime.monitoring.MonitoringCalls;
import io.ridgeline.runtime.node.Features;
import io.ridgeline.runtime.repair.RepairCalls;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The gRPC service for operators.
@GrpcService
public final class AdminService implements BindableService {
    private final AuditLog audit;
    private final MonitoringCalls monitoring;
    private final Features features;

    AdminService(NodeAssembly assembly) {
        audit = assembly.audit();
        monitoring = assembly.monitoring();
        features = assembly.node().features();
    }

    @Override
    public ServerServiceDefinition bindService() {
        OperatorCommands commands = features.commands();
        RepairCalls repairs = features.repairs();
        BackupCalls backups = features.backups();
        return new DefinitionBuilder(AdminGrpc.getServiceDescriptor())
                .unary(AdminGrpc.getGetStatusMethod(), (_, _) -> monitoring.status())
                .unary(AdminGrpc.getGetNodeDetailsMethod(), (_, _) -> monitoring.details())
                .unary(AdminGrpc.getListSubscribersMethod(), monitoring::subscribers)
                .unary(AdminGrpc.getListLocksMethod(), (_, caller) -> monitoring.locks(caller))
                .unary(AdminGrpc.getListAuditRecordsMethod(), monitoring::auditRecords)
                .unary(
                        AdminGrpc.getGetDiagnosticsMethod(),
                        (_, caller) -> monitoring.diagnostics(caller))
                .unary(
                        AdminGrpc.getListStreamsMethod(),
                        (request, caller) ->
                                features.reads()
                                        .listStreams(request, caller, features.reads().scope(true)))
                .unary(AdminGrpc.getTransferPartitionMethod(), audited(commands::transfer))
                .unary(AdminGrpc.getChangeQuorumMethod(), audited(commands::changeQuorum))
                .unary(AdminGrpc.getFinishUpgradeMethod(), audited(commands::finishUpgrade))
                .unary(
                        AdminGrpc.getVerifyReplicaMethod(),
                        audit.auditedIf(
                                response -> response.getRepairedEntries() > 0,
                                (request, _) -> repairs.verify(request)))
                .unary(AdminGrpc.getChangeReplicaMethod(), audited(repairs::change))
                .unary(AdminGrpc.getSyncReplicaMethod(), audited(repairs::sync))
                .unary(AdminGrpc.getRecoverPartitionMethod(), audited(repairs::recover))
                .unary(AdminGrpc.getRejoinPartitionMethod(), audited(repairs::rejoin))
                .unary(AdminGrpc.getExportReplicaMethod(), repairs::export)
                .unary(AdminGrpc.getSkipEventMethod(), audit.audited(repairs::skip))
                .unary(AdminGrpc.getGetLayoutMethod(), (_, _) -> features.layouts().describe())
                .unary(AdminGrpc.getChangeLayoutMethod(), audited(features.layouts()::change))
                .unary(AdminGrpc.getGetBackupPointMethod(), backups::point)
                .unary(AdminGrpc.getReadTransactionsMethod(), backups::transactions)
                .unary(AdminGrpc.getListTimeMarksMethod(), backups::timeMarks)
                .unary(AdminGrpc.getRecordBackupMethod(), backups::record)
                // Skipped events name their streams, which the audit log must not reveal.
                .unary(
                        AdminGrpc.getBeginRestoreMethod(),
                        audit.audited(
                                backups::begin,
                                request -> request.toBuilder().clearSkipped().build()))
                .unary(AdminGrpc.getRestoreTransactionsMethod(), backups::restore)
                .unary(AdminGrpc.getFinishRestoreMethod(), audit.audited(backups::finish))
                .build();
    }

    private <Q extends Message, R> Command<Q, R> audited(Function<Q, CompletableFuture<R>> work) {
        return audit.audited((request, _) -> work.apply(request));
    }
}
