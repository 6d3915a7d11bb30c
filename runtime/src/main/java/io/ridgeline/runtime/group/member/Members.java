package io.ridgeline.runtime.group.member;

import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.engine.group.Directive;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.call.CallMemory;
import io.ridgeline.runtime.group.feed.GroupSelection;
import io.ridgeline.runtime.refusal.Refusal;
import java.security.SecureRandom;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/// The members that are connected to this node. Thread-safe.
public final class Members {
    private static final long LEAVE_MILLIS = 1_000;
    private static final int AWAITED_MAX = 1_000;

    private final Map<Long, MemberCall> bySession = new ConcurrentHashMap<>();
    private final SecureRandom random = new SecureRandom();
    private volatile boolean isStopping;

    /// The groups whose members have heard of a waiting caller since the last [#stepOverdue].
    private final Set<String> awaited = ConcurrentHashMap.newKeySet();

    /// The group that a member may join.
    public record Admission(long groupId, GroupStatus status) {}

    /// {@return the call of a new member}
    ///
    /// @param caller its address is the member's default name
    /// @param admit finds or creates the group, and checks the caller's access
    public MemberCall consume(
            MemberClient client,
            CallAccess caller,
            CallMemory memory,
            MemberDependencies node,
            Function<ConsumeRequest.Join, CompletableFuture<Admission>> admit) {
        long session = random.nextLong() | 1;
        MemberCall member =
                new MemberCall(
                        client,
                        caller,
                        node,
                        session,
                        join ->
                                admit.apply(join)
                                        .thenApply(admission -> {
                                            memory.take(
                                                    node.context().partitions().all().size(),
                                                    GroupSelection.of(
                                                                    admission
                                                                            .status()
                                                                            .getDefinition())
                                                            .heapBytes());
                                            return admission;
                                        }));
        int membersMax = node.reads().settings().subscriptionsMax();
        if (bySession.size() >= membersMax) {
            member.end(
                    Refusal.of(
                            ErrorCode.OVERLOADED,
                            "this node has %d members of groups already (ridgeline.limits.subscriptions)"
                                    .formatted(membersMax)));
            return member;
        }
        bySession.put(session, member);
        CompletableFuture<?> _ =
                member.done()
                        .thenRun(() -> {
                            bySession.remove(session);
                            memory.release();
                        });
        member.start();
        if (isStopping) {
            member.end(Refusal.stopping());
        }
        return member;
    }

    /// Passes a message of the leader to its member.
    public void onDirective(Directive directive) {
        MemberCall member = bySession.get(directive.session());
        if (member != null) {
            member.onDirective(directive);
        }
    }

    /// Has the members of a group report their progress at once, because a caller waits for it.
    public void onAwaited(String group) {
        if (awaited.size() < AWAITED_MAX && awaited.add(group)) {
            bySession.values().forEach(member -> member.onAwaited(group));
        }
    }

    /// Keeps the leases of the members that wait for a thread. Call it every
    /// [MemberCall#STEP_DELAY_MAX].
    public void stepOverdue(Executor threads) {
        awaited.clear();
        bySession.values().forEach(member -> member.stepIfOverdue(threads));
    }

    /// Ends the open calls whose clients can move to another node.
    public void sendAway(Refusal reason) {
        bySession.values().forEach(member -> member.sendAway(reason));
    }

    /// Ends all calls, because the node is stopping. Blocks for a moment, until the leader knows.
    public void stop() {
        isStopping = true;
        bySession.values().forEach(member -> member.end(Refusal.stopping()));
        CompletableFuture.allOf(
                        bySession.values().stream()
                                .map(MemberCall::done)
                                .toArray(CompletableFuture[]::new))
                .completeOnTimeout(null, LEAVE_MILLIS, TimeUnit.MILLISECONDS)
                .join();
    }
}
