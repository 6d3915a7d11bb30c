package io.ridgeline.kurrentdb.event;

import io.kurrent.dbclient.proto.shared.Shared;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.Map;
import java.util.UUID;
import java.util.function.BiConsumer;

/// Translates events. Data and custom metadata pass as they are; KurrentDB keeps the rest in a map
/// of system metadata.
public final class Events {
    /// The media type of JSON, which the store keeps as an empty text.
    public static final String JSON = "application/json";

    /// The type of links.
    public static final String LINK_TYPE = "$>";

    /// The media type of links.
    public static final String LINK_CONTENT_TYPE = "application/octet-stream";

    private static final String TYPE = "type";
    private static final String CONTENT_TYPE = "content-type";

    private static final long TICKS_PER_MICRO = 10;

    private Events() {}

    /// {@return the event to append for a proposed message, without its data and custom metadata}
    ///
    /// @throws RefusedException if the system metadata is incomplete, or the event is a link
    public static NewEvent.Builder proposed(
            StreamName stream, Shared.UUID id, Map<String, String> systemMetadata) {
        return proposed(
                stream,
                EventIds.parse(id),
                required(systemMetadata, TYPE),
                required(systemMetadata, CONTENT_TYPE));
    }

    /// {@return an event to append, without its data and custom metadata}
    ///
    /// @throws RefusedException if it is a link
    public static NewEvent.Builder proposed(
            StreamName stream, UUID id, String type, String contentType) {
        if (type.equals(LINK_TYPE)) {
            throw RefusedException.invalid(
                    "type",
                    "Ridgeline stores no links (\"$>\"); read $ce-CATEGORY or $et-TYPE, or append an"
                            + " ordinary event that names the stream and revision");
        }
        return NewEvent.newBuilder()
                .setId(Ids.encode(id))
                .setStream(stream.name())
                .setType(type)
                .setContentType(contentType);
    }

    /// {@return the data of a link to an event}
    public static String linkTo(String stream, long revision) {
        return revision + "@" + stream;
    }

    private static String required(Map<String, String> systemMetadata, String key) {
        String value = systemMetadata.get(key);
        if (value == null) {
            throw RefusedException.invalid("metadata", "an event has no \"" + key + "\"");
        }
        return value;
    }

    /// Passes on the keys and values of a stored event's system metadata. Its creation time is in
    /// units of 100 ns since 1970.
    public static void forEachSystemMetadata(
            String type,
            String contentType,
            long createdMicros,
            BiConsumer<String, String> entries) {
        entries.accept(TYPE, type);
        entries.accept(CONTENT_TYPE, contentType.isEmpty() ? JSON : contentType);
        entries.accept("created", Long.toString(createdMicros * TICKS_PER_MICRO));
    }
}
