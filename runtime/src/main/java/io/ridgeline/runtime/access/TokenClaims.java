package io.ridgeline.runtime.access;

import io.ridgeline.runtime.config.RidgelineConfig;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds the user in the claims of a verified JSON Web Token. Thread-safe.
final class TokenClaims {
    private static final String STREAMS_CLAIM = "ridgeline_streams";

    /// A segment of the path of a claim. In quotes, it may contain slashes.
    private static final Pattern SEGMENT = Pattern.compile("\"([^\"]*)\"|[^/]+");

    private final String groupsClaim;
    private final String groupPrefix;

    TokenClaims(RidgelineConfig.Jwt config) {
        groupsClaim = config.groupsClaim();
        groupPrefix = withoutRoot(config.groupPrefix());
    }

    /// @throws IllegalArgumentException if a claim is not valid
    User user(Map<String, Object> claims) {
        String name =
                Stream.of("upn", "preferred_username", "sub")
                        .flatMap(claim ->
                                claims.get(claim) instanceof String text
                                        ? Stream.of(text)
                                        : Stream.empty())
                        .findFirst()
                        .orElseThrow(() ->
                                new IllegalArgumentException(
                                        "it has none of the claims sub, preferred_username and upn"));
        Object configured =
                claims.containsKey(groupsClaim) ? claims.get(groupsClaim) : nested(claims);
        return User.of(name, roles(groups(configured)), streams(claims.get(STREAMS_CLAIM)));
    }

    private @Nullable Object nested(Map<String, Object> claims) {
        Object value = claims;
        for (var segment : SEGMENT.matcher(groupsClaim).results().toList()) {
            value =
                    value instanceof Map<?, ?> object
                            ? object.get(segment.group(segment.group(1) == null ? 0 : 1))
                            : null;
        }
        return value;
    }

    private static List<String> groups(@Nullable Object claim) {
        return switch (claim) {
            case String text -> List.of(text.split(" ", -1));
            case List<?> list ->
                    list.stream().filter(String.class::isInstance).map(String.class::cast).toList();
            case null, default -> List.of();
        };
    }

    /// A group deeper in a tree does not count by its last name: whoever manages that branch could
    /// create it.
    private List<String> roles(List<String> groups) {
        return groups.stream()
                .map(TokenClaims::withoutRoot)
                .filter(group -> group.startsWith(groupPrefix))
                .map(group -> Role.named(group.substring(groupPrefix.length())))
                .flatMap(Optional::stream)
                .map(Role::toString)
                .toList();
    }

    private static String withoutRoot(String group) {
        return group.startsWith("/") ? group.substring(1) : group;
    }

    /// {@return the prefixes of the user's streams; null if the token does not limit them}
    private static @Nullable List<String> streams(@Nullable Object claim) {
        return switch (claim) {
            case null -> null;
            case List<?> list when list.stream().allMatch(String.class::isInstance) ->
                    list.stream().map(String.class::cast).toList();
            default ->
                    throw new IllegalArgumentException(
                            STREAMS_CLAIM + " is not an array of strings");
        };
    }
}
