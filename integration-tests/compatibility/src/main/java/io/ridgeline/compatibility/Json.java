package io.ridgeline.compatibility;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonStreamContext;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// All values in a sequence of JSON documents, with paths such as `.streams[].version`.
record Json(List<Value> values) {
    private static final JsonFactory FACTORY = new JsonFactory();

    record Value(String path, JsonToken token, String text) {}

    static Json parse(String documents) {
        List<Value> values = new ArrayList<>();
        try (JsonParser parser = FACTORY.createParser(documents)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token.isStructStart() || token.isScalarValue()) {
                    JsonStreamContext context = parser.getParsingContext();
                    String path = path(token.isStructStart() ? context.getParent() : context);
                    values.add(new Value(path, token, parser.getText()));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException("not JSON: " + documents, e);
        }
        return new Json(values);
    }

    /// Parses the lines that are objects, and ignores others, such as those of a log.
    static Json parseLines(String output) {
        return parse(String.join("\n", output.lines().filter(Json::isObject).toList()));
    }

    private static boolean isObject(String line) {
        return line.startsWith("{") && line.endsWith("}");
    }

    private static String path(JsonStreamContext context) {
        if (context.inRoot()) {
            return "";
        }
        return path(context.getParent())
                + (context.inArray() ? "[]" : "." + context.getCurrentName());
    }

    /// {@return the values at a path, except `null`}
    List<String> texts(String path) {
        return values.stream()
                .filter(each -> each.path().equals(path) && each.token() != JsonToken.VALUE_NULL)
                .map(Value::text)
                .toList();
    }

    /// {@return each path, and each path with its type}
    ///
    /// A `null` shows that a field exists, but says nothing about its type. The exception is a
    /// `commit`, which is `null` in a build that does not know its own, such as in a linked
    /// worktree. That build must have the same shapes as any other.
    SortedSet<String> shape() {
        SortedSet<String> facts = new TreeSet<>();
        for (Value value : values) {
            if (value.path().isEmpty()) {
                continue;
            }
            facts.add(value.path() + " exists");
            switch (value.token()) {
                case START_OBJECT -> facts.add(value.path() + " is an object");
                case START_ARRAY -> facts.add(value.path() + " is an array");
                case VALUE_STRING -> facts.add(value.path() + " is a string");
                case VALUE_NUMBER_INT -> facts.add(value.path() + " is an integer");
                case VALUE_NUMBER_FLOAT -> facts.add(value.path() + " is a decimal");
                case VALUE_TRUE, VALUE_FALSE -> facts.add(value.path() + " is a boolean");
                case VALUE_NULL -> {
                    if (value.path().endsWith(".commit")) {
                        facts.add(value.path() + " is a string");
                    }
                }
                default -> {}
            }
        }
        return facts;
    }
}
