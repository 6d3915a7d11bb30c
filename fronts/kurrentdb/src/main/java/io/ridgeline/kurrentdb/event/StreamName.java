package io.ridgeline.kurrentdb.event;

import static io.ridgeline.api.forms.ReservedNames.METADATA_PREFIX;

import com.google.protobuf.ByteString;
import io.kurrent.dbclient.proto.shared.Shared.StreamIdentifier;
import io.ridgeline.engine.request.MetadataStreams;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.runtime.refusal.RefusedException;

/// The name of a stream that KurrentDB clients can address: an ordinary one, or `$$NAME` with the
/// metadata of such a stream. Its partition key is always the default one.
///
/// @param name as the client has sent it
public record StreamName(String name) {
    /// @throws RefusedException for an empty name, and for a system stream of KurrentDB
    public StreamName {
        String subject =
                name.startsWith(METADATA_PREFIX) ? name.substring(METADATA_PREFIX.length()) : name;
        if (subject.isEmpty()) {
            throw RefusedException.invalid("stream", "has no name");
        }
        if (SystemNames.isReserved(subject)) {
            throw systemStream(subject);
        }
    }

    /// {@return the stream that a request names}
    ///
    /// @throws RefusedException if it cannot be addressed
    public static StreamName of(StreamIdentifier identifier) {
        return new StreamName(textOf(identifier));
    }

    /// {@return the name of any stream}
    ///
    /// @throws RefusedException if it is not UTF-8
    public static String textOf(StreamIdentifier identifier) {
        ByteString bytes = identifier.getStreamName();
        if (!bytes.isValidUtf8()) {
            throw RefusedException.invalid("stream", "the name is not UTF-8");
        }
        return bytes.toStringUtf8();
    }

    /// {@return the message that names any stream}
    public static StreamIdentifier identifierOf(String name) {
        return StreamIdentifier.newBuilder().setStreamName(ByteString.copyFromUtf8(name)).build();
    }

    /// {@return whether the stream holds the metadata of the stream [#partitionKey]}
    public boolean isMetadata() {
        return MetadataStreams.isMetadata(name);
    }

    /// {@return the partition key, which a stream shares with its metadata}
    public String partitionKey() {
        return MetadataStreams.subjectOf(name);
    }

    static RefusedException systemStream(String name) {
        return RefusedException.invalid(
                "stream",
                "Ridgeline stores no system stream \"%s\"; %s"
                        .formatted(name, alternativeTo(name)));
    }

    private static String alternativeTo(String name) {
        String subject = name.substring(name.indexOf('-') + 1);
        if (name.startsWith("$ce-") || name.startsWith("$et-")) {
            return "its links are computed, so it can only be read and subscribed to by its name";
        } else if (name.startsWith("$category-")) {
            return "read $ce-" + subject + ", or list its streams with 'ridgeline streams'";
        } else if (name.startsWith("$persistentsubscription-")) {
            return "use the commands of 'ridgeline group'";
        }
        return switch (name) {
            case "$all" -> "use the client's methods for $all, such as readAll; it has no metadata";
            case "$streams" -> "list streams with 'ridgeline streams'";
            case "$settings" -> "give users roles and stream prefixes with 'ridgeline user'";
            default ->
                    "use a name that does not begin with \"$\"; see docs/reference/kurrentdb-differences.md";
        };
    }
}
