package io.ridgeline.it.process;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.util.List;

/// The result of a command.
///
/// @param exit the exit code
/// @param out the standard output
/// @param err the standard error
public record Outcome(int exit, String out, String err) {
    private static final ObjectMapper JSON = new ObjectMapper();

    /// {@return the lines of the standard output, which must all be JSON}
    public List<JsonNode> lines() {
        return out.lines().map(Outcome::parse).toList();
    }

    /// {@return the only line of the standard output, which must be JSON}
    public JsonNode json() {
        List<JsonNode> lines = lines();
        if (lines.size() != 1) {
            throw new AssertionError("expected one line of JSON: " + this);
        }
        return lines.getFirst();
    }

    /// {@return the last line of the standard error, which must be JSON}
    public JsonNode error() {
        return parse(err.lines().reduce((first, second) -> second).orElse(""));
    }

    /// {@return the parsed JSON text}
    public static JsonNode parse(String text) {
        try {
            return JSON.readTree(text);
        } catch (JsonProcessingException e) {
            throw new AssertionError("not JSON: " + text, e);
        }
    }
}
