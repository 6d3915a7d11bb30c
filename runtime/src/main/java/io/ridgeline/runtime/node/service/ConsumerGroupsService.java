package io.ridgeline.runtime.node.service;

import static io.ridgeline.runtime.call.UnaryResponses.answer;

import com.google.protobuf.Message;
import io.grpc.BindableService;
import io.grpc.ServerCall;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
import io.quarkus.grpc.GrpcService;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.GroupChange;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.call.ParsingCallHandler;
import io.ridgeline.runtime.group.GroupService;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.wire.EncodedMessage;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/// The gRPC service of consumer groups.
@GrpcService
public final class ConsumerGroupsService implements BindableService {
    private final GroupService groups;
    private final AuditLog audit;

    ConsumerGroupsService(Node node, AuditLog audit) {
        this.groups = node.features().groups();
        this.audit = audit;
    }

    @Override
    public ServerServiceDefinition bindService() {
        DefinitionBuilder definition =
                new DefinitionBuilder(ConsumerGroupsGrpc.getServiceDescriptor());
        definition.bind(
                ConsumerGroupsGrpc.getConsumeMethod(),
                new ParsingCallHandler<>(ConsumeRequest.parser(), this::consume));
        definition.bindUnary(
                ConsumerGroupsGrpc.getCreateGroupMethod(),
                (request, observer) ->
                        answer(
                                audit.ifChanged(request, GroupChange::getChanged, observer),
                                () -> groups.create(request, CallAccess.current())));
        definition.bindUnary(ConsumerGroupsGrpc.getListGroupsMethod(), plain(groups::list));
        definition.bindUnary(ConsumerGroupsGrpc.getGetGroupMethod(), plain(groups::get));
        definition.bindUnary(
                ConsumerGroupsGrpc.getListParkedStreamsMethod(), plain(groups::listParked));
        definition.bindUnary(ConsumerGroupsGrpc.getAwaitGroupMethod(), plain(groups::await));
        definition.bindUnary(ConsumerGroupsGrpc.getPauseGroupMethod(), audited(groups::pause));
        definition.bindUnary(ConsumerGroupsGrpc.getResumeGroupMethod(), audited(groups::resume));
        definition.bindUnary(ConsumerGroupsGrpc.getResetGroupMethod(), audited(groups::reset));
        definition.bindUnary(ConsumerGroupsGrpc.getDeleteGroupMethod(), audited(groups::delete));
        definition.bindUnary(
                ConsumerGroupsGrpc.getRetryParkedStreamsMethod(), audited(groups::retry));
        definition.bindUnary(ConsumerGroupsGrpc.getSkipParkedEventsMethod(), audited(groups::skip));
        return definition.build();
    }

    /// A member that creates its group, or changes its retry policy, is audited like `CreateGroup`.
    private ServerCall.Listener<ConsumeRequest> consume(
            ServerCall<ConsumeRequest, EncodedMessage> call) {
        CallAccess caller = CallAccess.current();
        return groups.consume(
                call,
                (request, change) -> {
                    if (change.getChanged()) {
                        audit.record(request, caller);
                    }
                });
    }

    private static <Q, R> ServerCalls.UnaryMethod<Q, R> plain(
            BiFunction<Q, CallAccess, CompletableFuture<R>> method) {
        return (request, observer) ->
                answer(observer, () -> method.apply(request, CallAccess.current()));
    }

    private <Q extends Message, R> ServerCalls.UnaryMethod<Q, R> audited(
            BiFunction<Q, CallAccess, CompletableFuture<R>> method) {
        return (request, observer) -> plain(method).invoke(request, audit.begin(request, observer));
    }
}
