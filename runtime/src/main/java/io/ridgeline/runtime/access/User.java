package io.ridgeline.runtime.access;

import java.util.List;
import java.util.Set;

/// A user with its rights.
///
/// @param name the name, for logs
/// @param roles without any, the user sees only the status and the metrics of nodes
/// @param streamPrefixes the beginnings of the streams that the user may read and write; empty for
///   all streams
public record User(String name, Set<Role> roles, List<String> streamPrefixes) {
    /// Everybody, while authentication is not enabled.
    static final User ANYONE = new User("anyone", Set.of(Role.ADMIN), List.of());

    public User {
        roles = Set.copyOf(roles);
        streamPrefixes = List.copyOf(streamPrefixes);
    }

    /// {@return whether a role of the user has a permission}
    public boolean has(Permission permission) {
        return roles.stream().anyMatch(role -> role.has(permission));
    }

    /// {@return whether the user's rights extend to a stream}
    boolean mayAccess(String stream) {
        return StreamPrefixes.match(streamPrefixes, stream);
    }
}
