package io.ridgeline.cli.load;

import io.ridgeline.client.EventData;
import io.ridgeline.client.RecordedEvent;
import java.nio.ByteBuffer;
import java.util.Optional;

/// The result of looking up an input event in the store.
///
/// @param line the input event
/// @param state whether its id is missing, or belongs to the same or another event
record DuplicateCheck(InputEvent line, State state) {
    enum State {
        MISSING,
        SAME,
        OTHER
    }

    static DuplicateCheck of(InputEvent line, Optional<RecordedEvent> found) {
        return new DuplicateCheck(
                line,
                found.map(it -> isSame(line, it) ? State.SAME : State.OTHER).orElse(State.MISSING));
    }

    private static boolean isSame(InputEvent line, RecordedEvent found) {
        EventData event = line.event();
        if (found.isSkipped()) {
            // Its content is hidden.
            return found.stream().equals(line.stream());
        }
        return found.stream().equals(line.stream())
                && found.type().equals(event.type())
                && found.contentType().equals(InputEvent.storedContentType(event.contentType()))
                && found.data().equals(ByteBuffer.wrap(event.data()))
                && found.metadata().equals(ByteBuffer.wrap(event.metadata()))
                && found.schemaId() == event.schemaId()
                && found.tags().equals(event.tags());
    }
}
