package io.ridgeline.runtime.access;

import io.ridgeline.engine.request.SystemNames;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A user with its rights.
///
/// @param name the name, for logs
/// @param roles without any, the user sees only the status and the metrics of nodes
/// @param streamPrefixes the beginnings of the streams that the user may read and write; empty for
///   all streams
public record User(String name, Set<Role> roles, List<String> streamPrefixes) {
    /// Everybody, while authentication is not enabled.
    static final User ANYONE = new User("anyone", Set.of(Role.ADMIN), List.of());

    /// The node itself.
    static final User NODE = new User("node", Set.of(Role.ADMIN), List.of());

    public User {
        roles = Set.copyOf(roles);
        streamPrefixes = List.copyOf(streamPrefixes);
    }

    /// {@return a user}
    ///
    /// @param streams the prefixes of its streams; null for all streams
    /// @throws IllegalArgumentException if a value is not valid
    static User of(String name, List<String> roles, @Nullable List<String> streams) {
        Set<Role> known = EnumSet.noneOf(Role.class);
        for (String role : roles) {
            known.add(
                    Role.named(role)
                            .orElseThrow(() ->
                                    new IllegalArgumentException(
                                            "unknown role \""
                                                    + role
                                                    + "\"; expected reader, writer, trimmer, eraser, operator or admin")));
        }
        if (streams == null) {
            return new User(name, known, List.of());
        }
        if (streams.isEmpty() || streams.contains("")) {
            throw new IllegalArgumentException(
                    "streams: expected prefixes, separated by commas; leave it out to allow all streams");
        }
        if (known.contains(Role.ADMIN)) {
            throw new IllegalArgumentException(
                    "streams: an admin has access to all streams; choose reader or writer");
        }
        return new User(name, known, streams);
    }

    /// {@return whether a prefix of the user continues a name after a separator, as `shop/`
    /// continues `shop`} The adapters name their streams after their partition key in this way.
    boolean hasStreamsBelow(String name) {
        return streamPrefixes.stream()
                .anyMatch(prefix ->
                        prefix.length() > name.length()
                                && prefix.startsWith(name)
                                && !Character.isLetterOrDigit(prefix.codePointAt(name.length())));
    }

    /// {@return whether this is [#NODE]}
    @SuppressWarnings("ReferenceEquality") // An identity provider could issue an equal value.
    boolean isNode() {
        return this == NODE;
    }

    /// {@return whether the user is limited to some streams}
    boolean isLimited() {
        return !streamPrefixes.isEmpty();
    }

    /// {@return whether a role of the user has a permission}
    public boolean has(Permission permission) {
        return roles.stream().anyMatch(role -> role.has(permission));
    }

    /// {@return whether the user's rights extend to a stream}
    boolean mayAccess(String stream) {
        // A replay asks for each event, and most users have no limits.
        return streamPrefixes.isEmpty()
                || StreamPrefixes.match(
                        streamPrefixes, SystemNames.subjectOf(NoticeStreams.subjectOf(stream)));
    }
}
