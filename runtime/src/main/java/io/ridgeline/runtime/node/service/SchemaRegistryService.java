package io.ridgeline.runtime.node.service;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import io.ridgeline.api.v1.SchemaRegistryGrpc;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.schema.SchemaRegistry;

/// The gRPC service of the schema registry.
@GrpcService
public final class SchemaRegistryService implements BindableService {

    private final SchemaRegistry registry;
    private final AuditLog audit;

    SchemaRegistryService(NodeAssembly assembly) {
        registry = assembly.node().features().schemas();
        audit = assembly.audit();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new DefinitionBuilder(SchemaRegistryGrpc.getServiceDescriptor())
                .unary(
                        SchemaRegistryGrpc.getRegisterSchemaMethod(),
                        audit.audited(
                                registry::register,
                                request -> request.toBuilder().clearDefinition().build()))
                .unary(
                        SchemaRegistryGrpc.getSetCompatibilityMethod(),
                        audit.audited(registry::setCompatibility))
                .unary(SchemaRegistryGrpc.getListSchemasMethod(), registry::list)
                .unary(
                        SchemaRegistryGrpc.getResumeSchemasMethod(),
                        audit.audited((_, caller) -> registry.resume(caller)))
                .build();
    }
}
