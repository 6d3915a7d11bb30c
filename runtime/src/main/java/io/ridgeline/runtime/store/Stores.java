package io.ridgeline.runtime.store;

import io.grpc.Context;
import io.grpc.Deadline;
import io.ridgeline.runtime.access.AccessControl;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.Caller;
import io.ridgeline.runtime.access.OpenCalls;
import io.ridgeline.runtime.append.AppendService;
import io.ridgeline.runtime.call.ClientBudget;
import io.ridgeline.runtime.call.UnreadResponses;
import io.ridgeline.runtime.group.GroupService;
import io.ridgeline.runtime.rank.RankService;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.retention.RetentionService;
import io.ridgeline.runtime.subscribe.Subscriptions;
import java.util.concurrent.TimeUnit;

/// Gives each caller its [Store]. Thread-safe.
///
/// @param logins ends long calls when the rights of their user change
/// @param unreadResponses shared by all calls of the node
/// @param clients has the memory for reads and subscriptions themselves
public record Stores(
        AppendService appends,
        RetentionService retention,
        ReadService reads,
        Subscriptions subscriptions,
        RankService ranks,
        GroupService groups,
        StoreCommands commands,
        AccessControl access,
        OpenCalls logins,
        UnreadResponses unreadResponses,
        ClientBudget clients) {
    private static final long NO_DEADLINE_NANOS = TimeUnit.DAYS.toNanos(365);

    /// {@return the store for a caller of another protocol than ours} It has the deadline of the
    /// current gRPC call, if there is one.
    ///
    /// @throws RefusedException if the login is not accepted
    public Store logIn(Caller caller) {
        return new Store(this, access.logIn(caller), caller, false, callDeadlineNanos());
    }

    /// {@return the store for the current call of our gRPC API} The gRPC server has checked the
    /// login, and goes on watching it.
    public Store ofCurrentCall() {
        return ofCurrentCall(false);
    }

    /// {@return the same, which may be limited to the replicas of this node}
    public Store ofCurrentCall(boolean isLocalOnly) {
        return new Store(this, CallAccess.current(), null, isLocalOnly, callDeadlineNanos());
    }

    /// {@return the deadline of the current gRPC call, or a distant time}
    public static long callDeadlineNanos() {
        Deadline deadline = Context.current().getDeadline();
        long left =
                deadline == null ? NO_DEADLINE_NANOS : deadline.timeRemaining(TimeUnit.NANOSECONDS);
        return System.nanoTime() + Math.min(left, NO_DEADLINE_NANOS);
    }
}
