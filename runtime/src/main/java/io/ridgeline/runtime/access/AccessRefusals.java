package io.ridgeline.runtime.access;

import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.runtime.config.Exemption;
import io.ridgeline.runtime.refusal.Refusal;
import java.util.Map;

/// Errors for calls that the caller may not make. Nothing happened.
public final class AccessRefusals {
    private AccessRefusals() {}

    /// {@return the error for a call without valid credentials}
    ///
    /// @param reason the problem with them, without secrets
    public static Refusal unauthenticated(String reason) {
        return Refusal.of(ErrorCode.UNAUTHENTICATED, "login failed: " + reason);
    }

    /// {@return the error for a call that the roles of a user do not allow}
    ///
    /// @param roles the roles that allow it
    public static Refusal missingRole(String user, String method, String roles) {
        return Refusal.of(
                ErrorCode.PERMISSION_DENIED,
                "user " + user + " may not call " + method + "; this needs the role " + roles,
                Map.of("user", user, "roles", roles));
    }

    /// {@return the error for a stream that a user may not access}
    public static Refusal forbiddenStream(String user, String stream) {
        return Refusal.of(
                ErrorCode.PERMISSION_DENIED,
                "user "
                        + user
                        + " may not access stream "
                        + stream
                        + "; the user's rights are limited to other prefixes",
                Map.of("user", user, "stream", stream));
    }

    /// {@return the error for a consumer group that selects streams which a user may not access}
    static Refusal forbiddenGroup(String user, String group) {
        return Refusal.of(
                ErrorCode.PERMISSION_DENIED,
                "user %s may not use group %s, which selects streams outside the user's prefixes"
                        .formatted(user, group),
                Map.of("user", user, "group", group));
    }

    /// {@return the error for a login that the node cannot check at the moment}
    public static Refusal cannotCheck(String reason) {
        return Refusal.of(ErrorCode.NOT_READY, "cannot check the login: " + reason + "; try again");
    }

    /// {@return the end of an open call whose login no longer holds} Clients retry it, since they
    /// may have a newer token.
    public static Refusal loginEnded(String reason) {
        return Refusal.of(
                ErrorCode.NOT_READY,
                "the login of this call has ended ("
                        + reason
                        + "); call again with current credentials");
    }

    /// {@return the error for an operation that reaches beyond the streams of a user}
    ///
    /// @param operation such as `change schemas`
    public static Refusal beyondStreams(String user, String operation) {
        return Refusal.of(
                ErrorCode.PERMISSION_DENIED,
                "user %s is limited to some streams, and may not %s%s"
                        .formatted(user, operation, Exemption.LIMITED_OPERATORS.hint()),
                Map.of("user", user));
    }

    /// {@return the error for an erasure that could reach any stream}
    public static Refusal erasureBeyondStreams(String user) {
        return Refusal.of(
                ErrorCode.PERMISSION_DENIED,
                "user %s is limited to some streams, and may erase only by stream".formatted(user),
                Map.of("user", user));
    }

    /// {@return the error for a write under a partition key of others}
    ///
    /// @param action such as `append events with tags`
    static Refusal forbiddenKey(String user, String action, String partitionKey) {
        return Refusal.of(
                ErrorCode.PERMISSION_DENIED,
                "user %s may not %s under the partition key %s, which is outside its prefixes; to allow it, add the key or a prefix to ridgeline.auth.shared-keys"
                        .formatted(user, action, partitionKey),
                Map.of("user", user, "partition_key", partitionKey));
    }
}
