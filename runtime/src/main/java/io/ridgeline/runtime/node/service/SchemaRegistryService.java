package io.ridgeline.runtime.node.service;

import static io.ridgeline.runtime.call.UnaryResponses.answer;

import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.ridgeline.api.v1.ListSchemasRequest;
import io.ridgeline.api.v1.ListSchemasResponse;
import io.ridgeline.api.v1.RegisterSchemaRequest;
import io.ridgeline.api.v1.RegisterSchemaResponse;
import io.ridgeline.api.v1.ResumeSchemasRequest;
import io.ridgeline.api.v1.ResumeSchemasResponse;
import io.ridgeline.api.v1.SchemaRegistryGrpc;
import io.ridgeline.api.v1.SetCompatibilityRequest;
import io.ridgeline.api.v1.SetCompatibilityResponse;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.schema.SchemaRegistry;

/// The gRPC service of the schema registry.
@GrpcService
public final class SchemaRegistryService extends SchemaRegistryGrpc.SchemaRegistryImplBase {

    private final SchemaRegistry registry;
    private final AuditLog audit;

    SchemaRegistryService(Node node, AuditLog audit) {
        this.registry = node.features().schemas();
        this.audit = audit;
    }

    @Override
    public void registerSchema(
            RegisterSchemaRequest request, StreamObserver<RegisterSchemaResponse> observer) {
        answer(
                observer,
                () ->
                        audit.run(
                                request.toBuilder().clearDefinition().build(),
                                () -> registry.register(request, CallAccess.current())));
    }

    @Override
    public void setCompatibility(
            SetCompatibilityRequest request, StreamObserver<SetCompatibilityResponse> observer) {
        answer(
                observer,
                () ->
                        audit.run(
                                request,
                                () -> registry.setCompatibility(request, CallAccess.current())));
    }

    @Override
    public void listSchemas(
            ListSchemasRequest request, StreamObserver<ListSchemasResponse> observer) {
        answer(observer, () -> registry.list(request, CallAccess.current()));
    }

    @Override
    public void resumeSchemas(
            ResumeSchemasRequest request, StreamObserver<ResumeSchemasResponse> observer) {
        answer(observer, () -> audit.run(request, () -> registry.resume(CallAccess.current())));
    }
}
