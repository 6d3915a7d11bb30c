package io.ridgeline.engine.group;

import java.util.List;

/// The users who may take the events of a group.
///
/// @param owner empty if the group is open to all readers
/// @param grants the other users, sorted
public record GroupAccess(String owner, List<String> grants) {
    /// The access of a group without an owner.
    public static final GroupAccess OPEN = new GroupAccess("", List.of());

    public GroupAccess {
        grants = grants.stream().filter(user -> !user.equals(owner)).distinct().sorted().toList();
    }

    /// {@return whether the group has no owner}
    public boolean isOpen() {
        return owner.isEmpty();
    }

    /// {@return whether a user may join the group}
    ///
    /// @param user empty if logins are off
    public boolean admits(String user) {
        return isOpen() || user.isEmpty() || user.equals(owner) || grants.contains(user);
    }
}
