package io.ridgeline.runtime.node.service;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.monitoring.MonitoringCalls;
import io.ridgeline.runtime.node.Features;
import io.ridgeline.runtime.read.ReadService;

/// The gRPC service for operators. Each feature lists the methods that it answers.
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
        ReadService reads = features.reads();
        return new DefinitionBuilder(AdminGrpc.getServiceDescriptor())
                .unary(monitoring.methods())
                .unary(features.commands().methods(audit))
                .unary(features.repairs().methods(audit))
                .unary(features.layouts().methods(audit))
                .unary(features.backups().methods(audit))
                // The client asks other nodes for the partitions that this one lacks.
                .unary(
                        AdminGrpc.getListStreamsMethod(),
                        (request, caller) -> reads.listStreams(request, caller, reads.scope(true)))
                .build();
    }
}
