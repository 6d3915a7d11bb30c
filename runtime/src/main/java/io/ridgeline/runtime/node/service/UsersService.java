package io.ridgeline.runtime.node.service;

import io.grpc.BindableService;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import io.ridgeline.api.v1.UsersGrpc;
import io.ridgeline.runtime.access.Command;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.access.users.UserCommands;
import io.ridgeline.runtime.call.BlockingCalls;
import io.ridgeline.runtime.node.Node;
import java.util.function.BiFunction;

/// The gRPC service for the users of the cluster.
@GrpcService
public final class UsersService implements BindableService {
    private final Node node;
    private final AuditLog audit;
    private final BlockingCalls calls = new BlockingCalls("commands about users", 4);

    UsersService(NodeAssembly assembly) {
        node = assembly.node();
        audit = assembly.audit();
    }

    @Override
    public ServerServiceDefinition bindService() {
        return new DefinitionBuilder(UsersGrpc.getServiceDescriptor())
                .unary(
                        UsersGrpc.getAddUserMethod(),
                        audit.audited(
                                blocking(UserCommands::add),
                                request -> request.toBuilder().clearTokenHash().build()))
                .unary(UsersGrpc.getListUsersMethod(), blocking(UserCommands::list))
                .unary(
                        UsersGrpc.getRemoveUserMethod(),
                        audit.audited(blocking(UserCommands::remove)))
                .unary(
                        UsersGrpc.getRotateTokenMethod(),
                        audit.audited(
                                blocking(UserCommands::rotate),
                                request -> request.toBuilder().clearTokenHash().build()))
                .build();
    }

    private <Q, R> Command<Q, R> blocking(BiFunction<UserCommands, Q, R> work) {
        return (request, _) -> calls.run(() -> work.apply(node.userCommands(), request));
    }
}
