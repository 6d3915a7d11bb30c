package io.ridgeline.runtime.store;

import io.grpc.MethodDescriptor;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.CreateGroupRequest;
import io.ridgeline.api.v1.ErasureGrpc;
import io.ridgeline.api.v1.GroupChange;
import io.ridgeline.api.v1.TimersGrpc;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.Command;
import io.ridgeline.runtime.access.audit.AuditLog;
import io.ridgeline.runtime.erasure.ErasureService;
import io.ridgeline.runtime.group.GroupService;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.timer.TimerService;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/// The commands that all fronts can give, by their gRPC methods. Each has its audit record here, so
/// that no front can forget it. Thread-safe.
public final class StoreCommands {
    private final AuditLog audit;
    private final Map<String, Command<?, ?>> handlers = new HashMap<>();

    /// Collects the commands of some features.
    public StoreCommands(
            GroupService groups,
            ErasureService erasures,
            TimerService timers,
            ReadService reads,
            AuditLog audit) {
        this.audit = audit;
        add(
                ConsumerGroupsGrpc.getCreateGroupMethod(),
                audit.auditedIf(GroupChange::getChanged, groups::create));
        add(ConsumerGroupsGrpc.getListGroupsMethod(), groups::list);
        add(ConsumerGroupsGrpc.getGetGroupMethod(), groups::get);
        add(ConsumerGroupsGrpc.getListParkedStreamsMethod(), groups::listParked);
        add(ConsumerGroupsGrpc.getAwaitGroupMethod(), groups::await);
        add(ConsumerGroupsGrpc.getAdvanceGroupMethod(), groups::advance);
        add(ConsumerGroupsGrpc.getChangeGroupAccessMethod(), audit.audited(groups::changeAccess));
        add(ConsumerGroupsGrpc.getPauseGroupMethod(), audit.audited(groups::pause));
        add(ConsumerGroupsGrpc.getResumeGroupMethod(), audit.audited(groups::resume));
        add(ConsumerGroupsGrpc.getResetGroupMethod(), audit.audited(groups::reset));
        add(ConsumerGroupsGrpc.getDeleteGroupMethod(), audit.audited(groups::delete));
        add(ConsumerGroupsGrpc.getRetryParkedStreamsMethod(), audit.audited(groups::retry));
        add(ConsumerGroupsGrpc.getSkipParkedEventsMethod(), audit.audited(groups::skip));
        add(ErasureGrpc.getEraseMethod(), audit.audited(erasures::erase, ErasureService::forAudit));
        add(ErasureGrpc.getGetErasureReceiptMethod(), (_, caller) -> erasures.receipt(caller));
        add(TimersGrpc.getListTimersMethod(), timers::list);
        add(
                TimersGrpc.getCancelTimerMethod(),
                audit.auditedAs(TimersGrpc.getCancelTimerMethod(), timers::cancel));
        add(
                TimersGrpc.getFireTimerMethod(),
                audit.auditedAs(TimersGrpc.getFireTimerMethod(), timers::fire));
        add(
                TimersGrpc.getResumeTimersMethod(),
                audit.audited((_, caller) -> timers.resume(caller)));
        add(
                AdminGrpc.getListStreamsMethod(),
                (request, caller) -> reads.listStreams(request, caller, reads.scope()));
    }

    private <Q, R> void add(MethodDescriptor<Q, R> method, Command<Q, R> handler) {
        handlers.put(method.getFullMethodName(), handler);
    }

    @SuppressWarnings("unchecked") // A handler has the types of the method that it was added for.
    <Q, R> CompletableFuture<R> run(MethodDescriptor<Q, R> method, Q request, CallAccess caller) {
        Command<?, ?> handler = Objects.requireNonNull(handlers.get(method.getFullMethodName()));
        return ((Command<Q, R>) handler).run(request, caller);
    }

    /// A member that creates its group, or changes its retry policy, is audited like `CreateGroup`.
    void onJoined(CreateGroupRequest request, GroupChange change, CallAccess caller) {
        if (change.getChanged()) {
            audit.record(request, caller);
        }
    }
}
