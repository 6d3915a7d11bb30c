package io.ridgeline.client.process;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import java.util.List;

/// Converts the lists of names in the records that a process stores.
final class JsonNames {
    private JsonNames() {}

    static List<String> names(JsonObject json, String member) {
        return json.getAsJsonArray(member).asList().stream().map(JsonElement::getAsString).toList();
    }

    static JsonArray array(List<String> names) {
        JsonArray array = new JsonArray();
        names.forEach(array::add);
        return array;
    }
}
