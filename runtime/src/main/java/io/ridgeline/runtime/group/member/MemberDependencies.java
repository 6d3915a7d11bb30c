package io.ridgeline.runtime.group.member;

import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.GroupStatus;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.group.feed.GroupPlaces;
import io.ridgeline.runtime.group.feed.NewEventWatcher;
import io.ridgeline.runtime.group.leader.LeaderLink;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.thread.TimerThread;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/// The parts of a node that the calls of members use.
///
/// @param timer wakes the calls
/// @param memory for the events of all members
/// @param admit finds or creates the group of a new member, and checks its access
public record MemberDependencies(
        NodeContext context,
        ReadService reads,
        NewEventWatcher watcher,
        GroupPlaces places,
        LeaderLink leader,
        TimerThread timer,
        MemoryShare memory,
        BiFunction<ConsumeRequest.Join, CallAccess, CompletableFuture<Admission>> admit) {
    /// The group that a member may join.
    public record Admission(long groupId, GroupStatus status) {}
}
