package io.ridgeline.runtime.node.service;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.ridgeline.runtime.wire.ByteArrayMarshaller;
import io.ridgeline.runtime.wire.EncodedMessage;
import java.util.ArrayList;
import java.util.List;

/// Builds a service definition whose methods may exchange encoded messages. Its descriptor must
/// contain the same method objects that are bound.
final class DefinitionBuilder {
    private final ServiceDescriptor.Builder descriptor;
    private final List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();

    DefinitionBuilder(ServiceDescriptor generated) {
        descriptor =
                ServiceDescriptor.newBuilder(generated.getName())
                        .setSchemaDescriptor(generated.getSchemaDescriptor());
    }

    void bind(MethodDescriptor<?, ?> generated, ServerCallHandler<byte[], EncodedMessage> handler) {
        add(
                generated.toBuilder(ByteArrayMarshaller.MARSHALLER, EncodedMessage.MARSHALLER)
                        .build(),
                handler);
    }

    /// Binds a unary method with its generated messages.
    <Q, R> void bindUnary(MethodDescriptor<Q, R> generated, ServerCalls.UnaryMethod<Q, R> method) {
        add(generated, ServerCalls.asyncUnaryCall(method));
    }

    private <Q, R> void add(MethodDescriptor<Q, R> method, ServerCallHandler<Q, R> handler) {
        descriptor.addMethod(method);
        methods.add(ServerMethodDefinition.create(method, handler));
    }

    ServerServiceDefinition build() {
        ServerServiceDefinition.Builder builder =
                ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(builder::addMethod);
        return builder.build();
    }
}
