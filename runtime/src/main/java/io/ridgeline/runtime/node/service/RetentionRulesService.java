package io.ridgeline.runtime.node.service;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import io.ridgeline.api.v1.RetentionGrpc;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.retention.RetentionService;
import io.ridgeline.runtime.store.Stores;

/// The gRPC service for the rules of retention.
@GrpcService
public final class RetentionRulesService implements BindableService {
    private final RetentionService retention;
    private final Stores stores;
    private final AuditLog audit;

    RetentionRulesService(NodeAssembly assembly) {
        stores = assembly.stores();
        retention = assembly.retention();
        audit = assembly.audit();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new DefinitionBuilder(RetentionGrpc.getServiceDescriptor())
                .unary(RetentionGrpc.getSetRetentionRuleMethod(), audit.audited(retention::set))
                .unary(
                        RetentionGrpc.getRemoveRetentionRuleMethod(),
                        audit.audited(retention::remove))
                .unary(RetentionGrpc.getListRetentionRulesMethod(), retention::list)
                .unary(
                        RetentionGrpc.getResumeRetentionMethod(),
                        audit.audited((_, caller) -> retention.resume(caller)))
                .unary(
                        RetentionGrpc.getSetStreamMetadataMethod(),
                        (request, _) -> stores.ofCurrentCall().setMetadata(request))
                .build();
    }
}
