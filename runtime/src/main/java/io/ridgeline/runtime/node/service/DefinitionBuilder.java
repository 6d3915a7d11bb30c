package io.ridgeline.runtime.node.service;

import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.Command;
import io.ridgeline.runtime.access.UnaryMethod;
import io.ridgeline.runtime.call.UnaryResponses;
import io.ridgeline.runtime.store.Stores;
import io.ridgeline.runtime.wire.ByteArrayMarshaller;
import io.ridgeline.runtime.wire.EncodedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Builds a service definition whose methods may exchange encoded messages. Its descriptor must
/// contain the same method objects that are bound.
final class DefinitionBuilder {
    private final ServiceDescriptor generated;
    private final ServiceDescriptor.Builder descriptor;
    private final List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();

    DefinitionBuilder(ServiceDescriptor generated) {
        this.generated = generated;
        descriptor =
                ServiceDescriptor.newBuilder(generated.getName())
                        .setSchemaDescriptor(generated.getSchemaDescriptor());
    }

    DefinitionBuilder bind(
            MethodDescriptor<?, ?> method, ServerCallHandler<byte[], EncodedMessage> handler) {
        add(
                method.toBuilder(ByteArrayMarshaller.MARSHALLER, EncodedMessage.MARSHALLER).build(),
                handler);
        return this;
    }

    /// Binds all unary methods of the service to the commands of the caller's store.
    DefinitionBuilder bindCommands(Stores stores) {
        generated.getMethods().stream()
                .filter(method -> method.getType() == MethodDescriptor.MethodType.UNARY)
                .forEach(method -> bindCommand(method, stores));
        return this;
    }

    private <Q, R> void bindCommand(MethodDescriptor<Q, R> method, Stores stores) {
        unary(method, (request, _) -> stores.ofCurrentCall().command(method, request));
    }

    DefinitionBuilder unary(List<UnaryMethod<?, ?>> table) {
        table.forEach(this::bindRow);
        return this;
    }

    private <Q, R> void bindRow(UnaryMethod<Q, R> row) {
        unary(row.descriptor(), row.command());
    }

    <Q, R> DefinitionBuilder unary(MethodDescriptor<Q, R> method, Command<Q, R> command) {
        add(
                method,
                ServerCalls.asyncUnaryCall((request, observer) ->
                        UnaryResponses.answer(
                                observer, () -> command.run(request, CallAccess.current()))));
        return this;
    }

    private <Q, R> void add(MethodDescriptor<Q, R> method, ServerCallHandler<Q, R> handler) {
        descriptor.addMethod(method);
        methods.add(ServerMethodDefinition.create(method, handler));
    }

    /// @throws IllegalStateException if a method of the proto file is not bound, so that the node
    ///   does not start
    ServerServiceDefinition build() {
        Set<String> unbound = new TreeSet<>();
        generated.getMethods().forEach(method -> unbound.add(method.getFullMethodName()));
        methods.forEach(method -> unbound.remove(method.getMethodDescriptor().getFullMethodName()));
        if (!unbound.isEmpty()) {
            throw new IllegalStateException(
                    "no handler for "
                            + unbound
                            + "; add it to the methods of its feature or service");
        }
        ServerServiceDefinition.Builder builder =
                ServerServiceDefinition.builder(descriptor.build());
        methods.forEach(builder::addMethod);
        return builder.build();
    }
}
