package io.ridgeline.client.typed;

import com.google.gson.JsonElement;
import com.google.gson.JsonNull;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import java.nio.charset.StandardCharsets;
import java.util.StringTokenizer;

/// Looks into JSON without the application's mapper.
final class JsonTrees {
    private JsonTrees() {}

    /// {@return the tree of some JSON; that of `null` if it is something else} An application's
    /// mapping may encrypt its output.
    static JsonElement parse(byte[] json) {
        try {
            return JsonParser.parseString(new String(json, StandardCharsets.UTF_8));
        } catch (JsonParseException e) {
            return JsonNull.INSTANCE;
        }
    }

    /// {@return the object at a JSON pointer; an empty one if there is none}
    static JsonObject objectAt(JsonElement root, String pointer) {
        JsonElement found = root;
        for (var steps = new StringTokenizer(pointer, "/");
                steps.hasMoreTokens() && found != null; ) {
            String step = steps.nextToken().replace("~1", "/").replace("~0", "~");
            if (found.isJsonObject()) {
                found = found.getAsJsonObject().get(step);
            } else if (found.isJsonArray() && step.matches("[0-9]{1,9}")) {
                int index = Integer.parseInt(step);
                found =
                        index < found.getAsJsonArray().size()
                                ? found.getAsJsonArray().get(index)
                                : null;
            } else {
                found = null;
            }
        }
        return found instanceof JsonObject object ? object : new JsonObject();
    }

    /// {@return whether a value is `null`, 0 or `false`, like a component that the JSON lacks}
    static boolean isDefault(JsonElement value) {
        return value instanceof JsonPrimitive plain
                ? plain.isBoolean()
                        ? !plain.getAsBoolean()
                        : plain.isNumber() && plain.getAsDouble() == 0
                : value.isJsonNull();
    }
}
