package io.ridgeline.http.exchange;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import io.ridgeline.api.forms.JsonText;
import io.ridgeline.input.Encodings;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// A valid JSON value from a request. It is taken apart only on demand and within limits, so no
/// input needs much more memory than its text. A value of the wrong kind causes a [Problem].
public final class JsonValue {
    /// The most that any list in a request can have: the tags of an event at their highest limit.
    private static final int ITEMS_MAX = 1_024;

    private final String path;
    private final String json;

    private JsonValue(String path, String json) {
        this.path = path;
        this.json = json;
    }

    /// {@return the value in a text}
    ///
    /// @param name its name, for errors
    public static JsonValue parse(String name, String text) {
        if (!JsonText.isValue(text)) {
            throw Problem.invalid(name, "is not valid JSON: " + JsonText.problem(text));
        }
        return new JsonValue(name, text.strip());
    }

    /// {@return the value in UTF-8 or UTF-16, with or without a byte order mark}
    public static JsonValue parse(String name, ByteBuffer bytes) {
        try {
            return parse(name, Encodings.decode(bytes));
        } catch (CharacterCodingException _) {
            throw Problem.invalid(name, "is not valid UTF-8");
        }
    }

    /// {@return the JSON, as it was written}
    public String json() {
        return json;
    }

    /// {@return the error for this value}
    public Problem invalid(String cause) {
        return Problem.invalid(path, cause);
    }

    /// {@return whether it is an array}
    public boolean isArray() {
        return json.startsWith("[");
    }

    /// {@return the value of a string}
    public String text() {
        try (JsonParser parser = JsonText.FACTORY.createParser(json)) {
            if (parser.nextToken() != JsonToken.VALUE_STRING) {
                throw invalid("is not a string: put it in double quotes");
            }
            return unicode(parser.getText());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private String unicode(String text) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(text)) {
            throw invalid("half a surrogate pair is not valid UTF-8");
        }
        return text;
    }

    /// {@return the value of a string, or else the JSON}
    public String scalar() {
        return json.startsWith("\"") ? text() : json;
    }

    /// {@return the value of `true` or `false`}
    public boolean flag() {
        if (!json.equals("true") && !json.equals("false")) {
            throw invalid("is neither true nor false; write one of them without quotes");
        }
        return json.equals("true");
    }

    /// {@return a whole number within bounds, which may be given as a string}
    public long number(long min, long max) {
        long number = Parameters.wholeNumber(path, scalar(), Long.MAX_VALUE);
        if (number < min || number > max) {
            throw invalid("is %d; expected %d to %d".formatted(number, min, max));
        }
        return number;
    }

    /// {@return the elements of an array}
    public List<JsonValue> elements() {
        if (!isArray()) {
            throw invalid("is not an array");
        }
        return List.copyOf(items().values());
    }

    /// {@return the values of an array of strings}
    public List<String> texts() {
        return elements().stream().map(JsonValue::text).toList();
    }

    /// {@return the fields of an object, in their order}
    public Map<String, JsonValue> entries() {
        if (!json.startsWith("{")) {
            throw invalid("is not an object");
        }
        return items();
    }

    /// {@return the fields of an object, which must be among the known ones}
    public Fields fields(String... known) {
        Map<String, JsonValue> entries = entries();
        entries.forEach((name, value) -> {
            if (!Arrays.asList(known).contains(name)) {
                throw value.invalid("is not a known field; there are " + String.join(", ", known));
            }
        });
        return name ->
                Optional.ofNullable(entries.get(name)).filter(value -> !value.json.equals("null"));
    }

    /// The fields of an object.
    @FunctionalInterface
    public interface Fields {
        /// {@return a field; empty if it is missing or null}
        Optional<JsonValue> get(String name);

        /// {@return a field that is a string}
        default Optional<String> text(String name) {
            return get(name).map(JsonValue::text);
        }

        /// {@return a field that is a whole number within bounds}
        default Optional<Integer> number(String name, int min, int max) {
            return get(name).map(value -> (int) value.number(min, max));
        }
    }

    private Map<String, JsonValue> items() {
        Map<String, JsonValue> items = new LinkedHashMap<>();
        try (JsonParser parser = JsonText.FACTORY.createParser(json)) {
            parser.nextToken();
            while (!parser.nextToken().isStructEnd()) {
                String name = "[" + items.size() + "]";
                String itemPath = path + name;
                if (parser.currentToken() == JsonToken.FIELD_NAME) {
                    name = unicode(parser.currentName());
                    itemPath = path.equals("body") ? name : path + "." + name;
                    parser.nextToken();
                }
                int from = (int) parser.currentTokenLocation().getCharOffset();
                parser.skipChildren();
                parser.finishToken();
                JsonValue item =
                        new JsonValue(
                                itemPath,
                                json.substring(
                                        from, (int) parser.currentLocation().getCharOffset()));
                if (items.put(name, item) != null) {
                    throw item.invalid("appears twice");
                } else if (items.size() > ITEMS_MAX) {
                    throw invalid("has more than " + ITEMS_MAX + " items");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return items;
    }
}
