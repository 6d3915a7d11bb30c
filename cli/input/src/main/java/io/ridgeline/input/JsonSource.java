package io.ridgeline.input;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import com.fasterxml.jackson.core.io.JsonEOFException;
import io.ridgeline.api.forms.JsonText;
import java.io.IOException;
import java.io.InputStream;
import java.util.Base64;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads events from JSON: one object per line, objects over several lines, or one array. Invalid
/// input causes an [InputException].
public abstract class JsonSource implements EventSource {
    /// The nesting of an event: its object, and the array around it.
    private static final int LEVELS_AROUND_DATA = 2;

    private static final JsonFactory FACTORY = JsonText.factory(LEVELS_AROUND_DATA);

    private final TextReader text;
    private final int itemsMax;
    final JsonParser parser;
    private boolean started;
    private boolean inArray;

    /// The first line of the current event; 0 between events.
    private long line;

    JsonSource(InputStream in, InputLimits limits) throws IOException {
        this.text = new TextReader(in, limits);
        this.itemsMax = limits.itemsMax();
        this.parser = FACTORY.createParser(text);
    }

    /// Takes a field of the current object. The parser is at its value.
    abstract void field(String name) throws IOException;

    /// Forgets the fields of the previous event.
    abstract void reset();

    /// {@return the event with the fields since [#reset]}
    abstract InputEvent event() throws IOException;

    final long line() {
        return line;
    }

    @Override
    public final String unit() {
        return "line";
    }

    @Override
    public final void close() throws IOException {
        parser.close();
    }

    @Override
    public final long takenBytes() {
        return text.takenBytes();
    }

    @Override
    public final @Nullable InputEvent next() throws IOException {
        line = 0;
        try {
            JsonToken token = started ? parser.nextToken() : firstToken();
            if (token == JsonToken.START_ARRAY && !started) {
                inArray = true;
                token = parser.nextToken();
            }
            started = true;
            if (token == JsonToken.END_ARRAY) {
                token = parser.nextToken();
                if (token != null) {
                    throw InputException.fatal(
                            lineOfToken(), "there is text after the array of events");
                }
            }
            if (token == null) {
                return null;
            }
            line = lineOfToken();
            return readEvent(token);
        } catch (JsonProcessingException e) {
            throw malformed(e);
        }
    }

    private @Nullable JsonToken firstToken() throws IOException {
        try {
            JsonToken token = parser.nextToken();
            if (token == null || token.isStructStart()) {
                return token;
            }
        } catch (JsonProcessingException _) {
            // The error below says more about a file in another format.
        }
        throw InputException.fatal(
                parser.currentLocation().getLineNr(),
                "the input does not begin with { or [: events must be JSON objects such as {\"stream\":\"s\",\"type\":\"T\"}, so convert CSV and other formats first");
    }

    /// Reads the whole input as one object that has an array of events among its fields. Use it
    /// instead of [#next].
    ///
    /// @param eventsField the name of the array
    /// @param others gives the receiver for the JSON texts of the elements of another field, which
    ///   must be an array or null
    public final void readObject(
            String eventsField,
            Consumer<InputEvent> events,
            Function<String, Consumer<String>> others)
            throws IOException {
        try {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw InputException.fatal(1, "expected an object with the field " + eventsField);
            }
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                JsonToken value = parser.nextToken();
                Consumer<String> other = name.equals(eventsField) ? null : others.apply(name);
                if (other != null && value == JsonToken.VALUE_NULL) {
                    continue;
                }
                if (value != JsonToken.START_ARRAY) {
                    throw InputException.fatal(lineOfToken(), name + " is not an array");
                } else if (other != null) {
                    while (parser.nextToken() != JsonToken.END_ARRAY) {
                        other.accept(raw());
                        text.release(parser.currentLocation().getCharOffset());
                    }
                } else {
                    while (parser.nextToken() != JsonToken.END_ARRAY) {
                        line = lineOfToken();
                        events.accept(readEvent(parser.currentToken()));
                        line = 0;
                    }
                }
            }
            if (parser.nextToken() != null) {
                throw InputException.fatal(lineOfToken(), "there is text after the object");
            }
        } catch (JsonProcessingException e) {
            throw malformed(e);
        }
    }

    private InputEvent readEvent(JsonToken first) throws IOException {
        int depthAround =
                parser.getParsingContext().getNestingDepth() - (first.isStructStart() ? 1 : 0);
        reset();
        try {
            if (first != JsonToken.START_OBJECT) {
                throw wrong(
                        "not an event, which is an object such as {\"stream\":\"s\",\"type\":\"T\"}");
            }
            while (parser.nextToken() == JsonToken.FIELD_NAME) {
                String name = parser.currentName();
                parser.nextToken();
                field(name);
            }
            return event();
        } catch (InputException e) {
            // A dry run goes on with the next event.
            while (!e.isFatal() && parser.getParsingContext().getNestingDepth() > depthAround) {
                parser.nextToken();
            }
            throw e;
        } finally {
            text.release(parser.currentLocation().getCharOffset());
        }
    }

    private long lineOfToken() {
        return parser.currentTokenLocation().getLineNr();
    }

    final InputException wrong(String message) {
        return new InputException(line, message);
    }

    /// Refuses an event that has too many tags or attributes.
    final void requireFew(int count, String items) {
        if (count > itemsMax) {
            throw InputException.tooLarge(line, "an event has more than " + itemsMax + " " + items);
        }
    }

    /// Explains an error of the JSON library.
    private InputException malformed(JsonProcessingException e) {
        if (e instanceof StreamConstraintsException) {
            return InputException.fatal(
                    Math.max(line, 1), "JSON is nested too deeply: give the data as dataText");
        } else if (e instanceof JsonEOFException) {
            return line == 0
                    ? InputException.fatal(
                            text.line(),
                            inArray
                                    ? "the array of events does not end: the input may be cut off"
                                    : "not JSON: the input may be cut off")
                    : InputException.fatal(
                            line, "the event does not end: the input may be cut off");
        }
        JsonLocation at = e.getLocation();
        long errorLine = at == null ? text.line() : at.getLineNr();
        int column = at == null ? 1 : at.getColumnNr();
        boolean isLater = line > 0 && line != errorLine;
        return InputException.fatal(
                line == 0 ? errorLine : line,
                "not valid JSON near character "
                        + column
                        + (isLater
                                ? " of line " + errorLine + ", or a line before it is cut off:"
                                : ":")
                        + " "
                        + JsonText.problem(e));
    }

    final String string(String name) throws IOException {
        if (parser.currentToken() != JsonToken.VALUE_STRING) {
            throw wrong(name + " is not a string: put it in double quotes");
        }
        return unicode(parser.getText());
    }

    /// JSON can contain an unpaired surrogate, which UTF-8 cannot represent.
    final String unicode(String value) {
        for (int at = 0; at < value.length(); ) {
            int point = value.codePointAt(at);
            if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
                throw wrong("half a surrogate pair is not valid UTF-8");
            }
            at += Character.charCount(point);
        }
        return value;
    }

    /// Returns the value as it is written, so that numbers are not rounded.
    final String raw() throws IOException {
        long from = parser.currentTokenLocation().getCharOffset();
        parser.skipChildren();
        parser.finishToken();
        return text.text(from, parser.currentLocation().getCharOffset());
    }

    /// PostgreSQL and MIME break lines. The MIME decoder would also skip damaged characters.
    final byte[] base64(String name) throws IOException {
        try {
            return Base64.getDecoder().decode(string(name).replace("\r", "").replace("\n", ""));
        } catch (IllegalArgumentException e) {
            throw wrong(name + " is not Base64 (RFC 4648, with padding)");
        }
    }
}
