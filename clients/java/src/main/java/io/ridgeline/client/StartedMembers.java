package io.ridgeline.client;

import java.util.ArrayList;
import java.util.List;

/// The members that a client has started, until they are closed. Thread-safe.
final class StartedMembers {
    /// An application need not close a member that has ended by itself.
    private static final int ENDED_MAX = 100;

    private final List<GroupMember> members = new ArrayList<>();

    /// Adds a member, which replaces those of its group that have ended.
    synchronized void add(GroupMember member) {
        members.removeIf(each -> each.done().isDone() && each.group().equals(member.group()));
        List<GroupMember> ended = members.stream().filter(each -> each.done().isDone()).toList();
        members.removeAll(ended.subList(0, Math.max(0, ended.size() - ENDED_MAX)));
        members.add(member);
    }

    synchronized void remove(GroupMember member) {
        members.remove(member);
    }

    synchronized List<GroupMember> all() {
        return List.copyOf(members);
    }
}
