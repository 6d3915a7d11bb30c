package io.ridgeline.runtime.store;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.CreateGroupRequest;
import io.ridgeline.api.v1.ErasureGrpc;
import io.ridgeline.api.v1.GroupChange;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.erasure.ErasureService;
import io.ridgeline.runtime.group.GroupService;
import io.ridgeline.runtime.read.ReadService;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// The commands that all fronts can give, by their gRPC methods. Each has its audit record here, so
/// that no front can forget it. Thread-safe.
public final class StoreCommands {
    private final AuditLog audit;
    private final Map<String, Handler<?, ?>> handlers = new HashMap<>();

    private interface Handler<Q, R> {
        CompletableFuture<R> run(Q request, CallAccess caller);
    }

    /// Collects the commands of some features.
    public StoreCommands(
            GroupService groups, ErasureService erasures, ReadService reads, AuditLog audit) {
        this.audit = audit;
        add(
                ConsumerGroupsGrpc.getCreateGroupMethod(),
                (request, caller) ->
                        audit.runIfChanged(
                                request,
                                caller,
                                GroupChange::getChanged,
                                () -> groups.create(request, caller)));
        add(ConsumerGroupsGrpc.getListGroupsMethod(), groups::list);
        add(ConsumerGroupsGrpc.getGetGroupMethod(), groups::get);
        add(ConsumerGroupsGrpc.getListParkedStreamsMethod(), groups::listParked);
        add(ConsumerGroupsGrpc.getAwaitGroupMethod(), groups::await);
        addAudited(ConsumerGroupsGrpc.getPauseGroupMethod(), groups::pause);
        addAudited(ConsumerGroupsGrpc.getResumeGroupMethod(), groups::resume);
        addAudited(ConsumerGroupsGrpc.getResetGroupMethod(), groups::reset);
        addAudited(ConsumerGroupsGrpc.getDeleteGroupMethod(), groups::delete);
        addAudited(ConsumerGroupsGrpc.getRetryParkedStreamsMethod(), groups::retry);
        addAudited(ConsumerGroupsGrpc.getSkipParkedEventsMethod(), groups::skip);
        add(
                ErasureGrpc.getEraseMethod(),
                (request, caller) ->
                        audit.run(
                                ErasureService.forAudit(request),
                                caller,
                                () -> erasures.erase(request, caller)));
        add(ErasureGrpc.getGetErasureReceiptMethod(), (_, caller) -> erasures.receipt(caller));
        add(AdminGrpc.getListStreamsMethod(), reads::listStreams);
    }

    private <Q, R> void add(MethodDescriptor<Q, R> method, Handler<Q, R> handler) {
        handlers.put(method.getFullMethodName(), handler);
    }

    private <Q extends Message, R> void addAudited(
            MethodDescriptor<Q, R> method, Handler<Q, R> handler) {
        add(
                method,
                (request, caller) ->
                        audit.run(request, caller, () -> handler.run(request, caller)));
    }

    @SuppressWarnings("unchecked") // A handler has the types of the method that it was added for.
    <Q, R> CompletableFuture<R> run(MethodDescriptor<Q, R> method, Q request, CallAccess caller) {
        Handler<?, ?> handler = Objects.requireNonNull(handlers.get(method.getFullMethodName()));
        return ((Handler<Q, R>) handler).run(request, caller);
    }

    /// A member that creates its group, or changes its retry policy, is audited like `CreateGroup`.
    void onJoined(CreateGroupRequest request, GroupChange change, CallAccess caller) {
        if (change.getChanged()) {
            audit.record(request, caller);
        }
    }
}
