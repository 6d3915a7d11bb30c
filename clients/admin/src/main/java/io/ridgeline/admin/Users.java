package io.ridgeline.admin;

import io.grpc.MethodDescriptor;
import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.api.v1.AddUserRequest;
import io.ridgeline.api.v1.ListUsersRequest;
import io.ridgeline.api.v1.ListUsersResponse;
import io.ridgeline.api.v1.RemoveUserRequest;
import io.ridgeline.api.v1.RotateTokenRequest;
import io.ridgeline.api.v1.UserChange;
import io.ridgeline.api.v1.UserInfo;
import io.ridgeline.api.v1.UsersGrpc;
import io.ridgeline.client.ClusterCalls;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;

/// Manages the users of the cluster. A change takes effect on all nodes, also on those that return
/// later, and leaves an audit record. Thread-safe.
///
/// All methods need the role `admin`, block, and throw [RidgelineException]. They are safe to
/// repeat with the same token. Only the hash of a token leaves this process. The messages are those
/// of `users.proto`, which documents their fields and the errors.
public final class Users {
    private static final int TOKEN_BYTES = 32;

    private final ClusterCalls calls;

    Users(ClusterCalls calls) {
        this.calls = calls;
    }

    /// {@return a new login token with 256 random bits}
    public static String newToken() {
        byte[] random = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(random);
        return "rl_" + Base64.getUrlEncoder().withoutPadding().encodeToString(random);
    }

    /// {@return the users, sorted by name}
    public List<UserInfo> list() {
        return ClusterCalls.await(
                        calls.askAny(
                                UsersGrpc.getListUsersMethod(),
                                ListUsersRequest.getDefaultInstance()))
                .getUsersList();
    }

    /// {@return the definitions of the users, with the hashes of their tokens, for a backup} Users
    /// that are configured in the files of the nodes are left out.
    public List<AddUserRequest> definitions() {
        ListUsersResponse response =
                ClusterCalls.await(
                        calls.askAny(
                                UsersGrpc.getListUsersMethod(),
                                ListUsersRequest.newBuilder().setWithDefinitions(true).build()));
        return response.getDefinitionsList();
    }

    /// Adds a user from the backup of another cluster. The user's token stays valid.
    ///
    /// @param definition from [#definitions]
    /// @return the nodes on which the change has taken effect
    public UserChange restore(AddUserRequest definition) {
        // A star in a stored prefix is literal.
        AddUserRequest.Builder request = definition.toBuilder();
        request.getUserBuilder()
                .clearStreams()
                .addAllStreams(
                        definition.getUser().getStreamsList().stream().map(Prefixes::of).toList());
        return change(UsersGrpc.getAddUserMethod(), request.build());
    }

    /// Adds a user.
    ///
    /// @param token from [#newToken]; empty for a user that logs in only with a certificate or a
    ///   JSON Web Token
    /// @return the nodes on which the change has taken effect
    public UserChange add(UserInfo user, String token) {
        return change(
                UsersGrpc.getAddUserMethod(),
                AddUserRequest.newBuilder().setUser(user).setTokenHash(hash(token)).build());
    }

    /// Removes a user, and ends its open calls within seconds.
    ///
    /// @return the nodes on which the change has taken effect
    public UserChange remove(String name) {
        return change(
                UsersGrpc.getRemoveUserMethod(),
                RemoveUserRequest.newBuilder().setName(name).build());
    }

    /// Replaces the tokens of a user.
    ///
    /// @param token from [#newToken]
    /// @param grace the time for which the previous tokens remain valid, from zero to 365 days, in
    ///   whole seconds
    /// @return the nodes on which the change has taken effect
    public UserChange rotate(String name, String token, Duration grace) {
        if (grace.isNegative() || grace.toSeconds() > Integer.MAX_VALUE) {
            throw new IllegalArgumentException(
                    "the grace period is negative, or more than 68 years: " + grace);
        }
        return change(
                UsersGrpc.getRotateTokenMethod(),
                RotateTokenRequest.newBuilder()
                        .setName(name)
                        .setTokenHash(hash(token))
                        .setGraceSeconds((int) grace.toSeconds())
                        .build());
    }

    private static String hash(String token) {
        if (token.isEmpty()) {
            return "";
        } else if (!token.matches("[A-Za-z0-9_+/=-]{32,}")) {
            throw new IllegalArgumentException(
                    "a token needs at least 32 characters of Base64; create it with Users.newToken()");
        }
        try {
            return "sha256:"
                    + HexFormat.of()
                            .formatHex(
                                    MessageDigest.getInstance("SHA-256")
                                            .digest(token.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    private <Q> UserChange change(MethodDescriptor<Q, UserChange> method, Q request) {
        return ClusterCalls.awaitCommand(calls.commandAtAny(method, request));
    }
}
