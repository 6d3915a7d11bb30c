package io.ridgeline.kurrentdb.event;

import io.kurrent.dbclient.proto.shared.Shared;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.runtime.refusal.RefusedException;
import java.util.UUID;

/// Translates UUIDs, which KurrentDB sends as text or as two numbers.
public final class EventIds {
    /// An error travels in a header, whose size is limited.
    private static final int QUOTED_MAX = 64;

    private EventIds() {}

    /// {@return the UUID in a message}
    ///
    /// @throws RefusedException if there is none
    public static UUID parse(Shared.UUID id) {
        return id.hasStructured()
                ? new UUID(
                        id.getStructured().getMostSignificantBits(),
                        id.getStructured().getLeastSignificantBits())
                : parse(id.getString());
    }

    /// {@return the UUID in a text}
    ///
    /// @throws RefusedException unless it has one of the forms of [Ids#parse]
    public static UUID parse(String text) {
        String shown = text.length() > QUOTED_MAX ? text.substring(0, QUOTED_MAX) + "…" : text;
        return Ids.parse(text)
                .orElseThrow(
                        () -> RefusedException.invalid("id", "\"" + shown + "\" is not a UUID"));
    }

    /// {@return the id of a stored event, in the form that the client has asked for}
    public static Shared.UUID of(RecordedEvent event, boolean asText) {
        return of(Ids.decode(event.getId()), asText);
    }

    /// {@return a UUID in the form that the client has asked for}
    public static Shared.UUID of(UUID id, boolean asText) {
        Shared.UUID.Builder message = Shared.UUID.newBuilder();
        if (asText) {
            return message.setString(id.toString()).build();
        }
        return message.setStructured(
                        Shared.UUID
                                .Structured
                                .newBuilder()
                                .setMostSignificantBits(id.getMostSignificantBits())
                                .setLeastSignificantBits(id.getLeastSignificantBits()))
                .build();
    }
}
