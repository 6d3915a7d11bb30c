package io.ridgeline.input;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/// Feeds text to a source, and collects its results.
final class Inputs {
    static final Timestamps TIMES = new Timestamps(null, null);

    private Inputs() {}

    /// @param json single quotes stand for double ones
    static InputStream of(String json) {
        return new ByteArrayInputStream(json.replace('\'', '"').getBytes(UTF_8));
    }

    static List<InputEvent> events(EventSource source) throws IOException {
        List<InputEvent> events = new ArrayList<>();
        for (InputEvent event = source.next(); event != null; event = source.next()) {
            events.add(event);
        }
        return events;
    }

    /// {@return the stream of each event and the message of each error, with their lines} Goes on
    /// after an error unless it is fatal, as a dry run does.
    static List<String> outcomes(EventSource source) throws IOException {
        List<String> outcomes = new ArrayList<>();
        while (true) {
            try {
                InputEvent event = source.next();
                if (event == null) {
                    return outcomes;
                }
                outcomes.add(event.number() + ": " + event.stream());
            } catch (InputException e) {
                outcomes.add(e.line() + (e.isFatal() ? ", fatal: " : ": ") + e.getMessage());
                if (e.isFatal()) {
                    return outcomes;
                }
            }
        }
    }
}
