package io.ridgeline.admin.json;

import com.fasterxml.jackson.core.JsonGenerator;
import io.ridgeline.api.forms.JsonText;
import io.ridgeline.client.RecordedEvent;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/// Prints JSON objects, one per line. The names of the fields are part of the public interface.
public final class JsonLines {
    private final JsonGenerator json;

    /// Creates a printer. The stream is flushed only by [#flush].
    public JsonLines(OutputStream out) {
        try {
            json = JsonText.FACTORY.createGenerator(out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        json.disable(JsonGenerator.Feature.FLUSH_PASSED_TO_STREAM);
        json.setRootValueSeparator(null);
    }

    /// Prints an object.
    public void print(JsonFields object) {
        try {
            object.write(json);
            json.writeRaw('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Writes all buffered output to the stream.
    public void flush() {
        try {
            json.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Prints an event. Exports have millions, so it builds no [JsonFields].
    public void event(RecordedEvent event) {
        try {
            EventJson.of(event).write(json);
            json.writeRaw('\n');
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
