package io.ridgeline.client.process;

import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RidgelineException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// The members of one runner, by their group. Thread-safe, if only one thread at a time joins.
final class Memberships {
    private static final long POLL_NANOS = 10_000_000;

    private final Map<String, GroupMember> members = new ConcurrentHashMap<>();
    private final Runnable onGroupDeleted;

    Memberships(Runnable onGroupDeleted) {
        this.onGroupDeleted = onGroupDeleted;
    }

    /// Starts a member, unless the group has one that has not ended.
    void join(String group, Supplier<GroupMember> start) {
        GroupMember present = members.get(group);
        if (present != null && !present.done().isDone()) {
            return;
        }
        GroupMember member = start.get();
        members.put(group, member);
        var unused =
                member.done()
                        .whenComplete((none, failure) -> {
                            if (failure instanceof RidgelineException known
                                    && known.code() == ErrorCode.NOT_FOUND) {
                                members.remove(group, member);
                                member.close();
                                onGroupDeleted.run();
                            }
                        });
    }

    boolean isConnected(String group) {
        GroupMember member = members.get(group);
        return member != null && member.isConnected();
    }

    /// {@return whether a member is connected in time} Its first attempt may have met a stale
    /// connection.
    boolean awaitConnected(String group, Duration timeout) {
        long endNanos = System.nanoTime() + timeout.toNanos();
        while (!isConnected(group) && System.nanoTime() - endNanos < 0) {
            LockSupport.parkNanos(POLL_NANOS);
        }
        return isConnected(group);
    }

    /// Lets the running handlers of some groups finish, and leaves these groups.
    void leave(Predicate<String> groups) {
        for (String group : List.copyOf(members.keySet())) {
            GroupMember member = groups.test(group) ? members.get(group) : null;
            if (member != null) {
                member.close();
                members.remove(group, member);
            }
        }
    }
}
