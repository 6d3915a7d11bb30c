package io.ridgeline.runtime.node.service;

import static io.ridgeline.runtime.call.UnaryResponses.answer;

import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.ridgeline.api.v1.AddUserRequest;
import io.ridgeline.api.v1.ListUsersRequest;
import io.ridgeline.api.v1.ListUsersResponse;
import io.ridgeline.api.v1.RemoveUserRequest;
import io.ridgeline.api.v1.RotateTokenRequest;
import io.ridgeline.api.v1.UserChange;
import io.ridgeline.api.v1.UsersGrpc;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.call.BlockingCalls;
import io.ridgeline.runtime.node.Node;

/// The gRPC service for the users of the cluster.
@GrpcService
public final class UsersService extends UsersGrpc.UsersImplBase {
    private final Node node;
    private final AuditLog audit;
    private final BlockingCalls calls = new BlockingCalls("commands about users", 4);

    UsersService(Node node, AuditLog audit) {
        this.node = node;

        this.audit = audit;
    }

    @Override
    public void addUser(AddUserRequest request, StreamObserver<UserChange> observer) {
        answer(
                observer,
                () ->
                        audit.run(
                                request.toBuilder().clearTokenHash().build(),
                                () -> calls.run(() -> node.userCommands().add(request))));
    }

    @Override
    public void listUsers(ListUsersRequest request, StreamObserver<ListUsersResponse> observer) {
        answer(observer, () -> calls.run(() -> node.userCommands().list(request)));
    }

    @Override
    public void removeUser(RemoveUserRequest request, StreamObserver<UserChange> observer) {
        answer(
                observer,
                () ->
                        audit.run(
                                request,
                                () -> calls.run(() -> node.userCommands().remove(request))));
    }

    @Override
    public void rotateToken(RotateTokenRequest request, StreamObserver<UserChange> observer) {
        answer(
                observer,
                () ->
                        audit.run(
                                request.toBuilder().clearTokenHash().build(),
                                () -> calls.run(() -> node.userCommands().rotate(request))));
    }
}
