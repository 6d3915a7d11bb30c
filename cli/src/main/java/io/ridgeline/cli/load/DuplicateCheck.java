package io.ridgeline.cli.load;

import io.ridgeline.client.EventData;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.input.InputEvent;
import java.nio.ByteBuffer;
import java.util.Optional;

/// The result of looking up an input event in the store.
///
/// @param line the input event
/// @param state whether its id is missing, or belongs to the same or another event
/// @param ordinal that of the stored event; 0 if it is missing
record DuplicateCheck(InputEvent line, State state, long ordinal) {
    enum State {
        MISSING,
        SAME,
        /// The same, except for its metadata.
        RESENT,
        OTHER
    }

    /// @param mayBeResent whether a copy may have other metadata
    static DuplicateCheck of(InputEvent line, Optional<RecordedEvent> found, boolean mayBeResent) {
        if (found.isEmpty()) {
            return new DuplicateCheck(line, State.MISSING, 0);
        }
        RecordedEvent stored = found.get();
        if (PlaceholderKeeper.isStandIn(line) && stored.stream().equals(line.stream())) {
            // An earlier import has copied the event before it was hidden.
            return new DuplicateCheck(line, State.SAME, stored.ordinal());
        }
        // The content of a skipped event is hidden.
        if (stored.isSkipped() ? !stored.stream().equals(line.stream()) : !isSame(line, stored)) {
            return new DuplicateCheck(line, State.OTHER, stored.ordinal());
        }
        if (stored.isSkipped()
                || stored.metadata().equals(ByteBuffer.wrap(line.event().metadata()))) {
            return new DuplicateCheck(line, State.SAME, stored.ordinal());
        }
        return new DuplicateCheck(line, mayBeResent ? State.RESENT : State.OTHER, stored.ordinal());
    }

    /// {@return whether the events are equal, apart from their metadata and times}
    static boolean isSame(InputEvent line, RecordedEvent found) {
        EventData event = line.event();
        return found.stream().equals(line.stream())
                && found.type().equals(event.type())
                && found.contentType().equals(InputEvent.storedContentType(event.contentType()))
                && found.data().equals(ByteBuffer.wrap(event.data()))
                && found.schemaId() == event.schemaId()
                && found.tags().equals(event.tags());
    }
}
