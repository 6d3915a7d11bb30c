package io.ridgeline.kurrentdb.persistent;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.kurrent.dbclient.proto.shared.Shared.StreamIdentifier;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.kurrentdb.call.ClientErrors;
import io.ridgeline.kurrentdb.event.StreamName;
import io.ridgeline.kurrentdb.link.LinkStream;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/// The name of a persistent subscription. Unlike that of a group, it includes the stream, and may
/// have any characters.
///
/// @param stream [#ALL], a [LinkStream], or an ordinary stream
record SubscriptionName(String stream, String group) {
    static final String ALL = "$all";

    private static final int GROUP_LENGTH_MAX = 512;

    /// The limit of the names of groups.
    private static final int LENGTH_MAX = 100;

    private static final int HASH_BYTES = 16;

    /// Has no two hyphens in a row, and none at an end, so that no two subscriptions get the same
    /// group.
    private static final Pattern PLAIN = Pattern.compile("[A-Za-z0-9][\\w.]*+(?:-[\\w.]++)*+");

    /// {@return the subscription that a request names}
    ///
    /// @throws RefusedException if it cannot exist
    static SubscriptionName of(boolean isToAll, StreamIdentifier stream, String group) {
        if (group.isEmpty() || group.length() > GROUP_LENGTH_MAX) {
            throw RefusedException.invalid(
                    "group_name",
                    "has %d characters, expected 1 to %d"
                            .formatted(group.length(), GROUP_LENGTH_MAX));
        }
        return new SubscriptionName(isToAll ? ALL : sourceOf(stream), group);
    }

    /// {@return the name of a stream that can have subscriptions} Clients pass on the name `$all`
    /// that they get in a list.
    ///
    /// @throws RefusedException for another one
    static String sourceOf(StreamIdentifier stream) {
        String name = StreamName.textOf(stream);
        return name.equals(ALL) || LinkStream.named(name).isPresent()
                ? name
                : new StreamName(name).name();
    }

    Optional<LinkStream> links() {
        return LinkStream.named(stream);
    }

    boolean isToAll() {
        return stream.equals(ALL);
    }

    /// {@return the name of its group: `GROUP` for `$all`, and otherwise `GROUP--STREAM`} Other
    /// characters, and names that are too long, give a beginning and a hash.
    String groupName() {
        String plain = isToAll() ? group : group + "--" + stream;
        if (plain.length() <= LENGTH_MAX
                && PLAIN.matcher(group).matches()
                && (isToAll() || PLAIN.matcher(stream).matches())) {
            return plain;
        }
        String hash =
                "---"
                        + HexFormat.of()
                                .formatHex(
                                        sha256(stream.length() + ":" + stream + group),
                                        0,
                                        HASH_BYTES);
        String readable = plain.replaceAll("[^\\w.-]", "_").replaceFirst("^[_.-]", "x");
        return readable.substring(0, Math.min(readable.length(), LENGTH_MAX - hash.length()))
                + hash;
    }

    private static byte[] sha256(String text) {
        try {
            return MessageDigest.getInstance("SHA-256")
                    .digest(text.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every JDK has SHA-256", e);
        }
    }

    /// {@return the error of the client for a refusal by the group}
    StatusRuntimeException error(Refusal refusal) {
        if (refusal.code() == ErrorCode.NOT_FOUND) {
            return missing();
        } else if (refusal.metadata().containsKey("exists")) {
            return error(
                    Status.ALREADY_EXISTS, "persistent-subscription-exists", this + " exists.");
        } else if (refusal.code() == ErrorCode.ASSIGNMENT_LOST) {
            return dropped(refusal.message());
        }
        return ClientErrors.of(refusal);
    }

    StatusRuntimeException missing() {
        return error(
                Status.NOT_FOUND,
                "persistent-subscription-does-not-exist",
                this + " does not exist.");
    }

    StatusRuntimeException dropped(String reason) {
        return error(
                Status.CANCELLED,
                "persistent-subscription-dropped",
                this + " was dropped: " + reason);
    }

    StatusRuntimeException full() {
        return error(
                Status.FAILED_PRECONDITION,
                "maximum-subscribers-reached",
                "Maximum subscriptions reached for subscription group %s on stream %s."
                        .formatted(group, stream));
    }

    private StatusRuntimeException error(Status status, String exception, String message) {
        return ClientErrors.of(
                status.withDescription(message),
                exception,
                Map.of("stream-name", stream, "group-name", group));
    }

    @Override
    public String toString() {
        return "Subscription group " + group + " on stream " + stream;
    }
}
