package io.ridgeline.client.typed;

import com.google.gson.JsonElement;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// The texts that only the other Jackson writes for the constants of an enum. Jackson 2 writes
/// `name()`, and Jackson 3 `toString()`. Thread-safe.
final class EnumForms {
    private final Class<?> type;
    private final JsonMapping json;
    private volatile @Nullable Map<String, Set<Object>> foreign;

    EnumForms(Class<?> type, JsonMapping json) {
        this.type = type;
        this.json = json;
    }

    /// {@return the constant for a text; null if the mapper itself is to read it}
    ///
    /// @throws IllegalArgumentException if the text could mean several constants
    @Nullable Object constantOf(String text) {
        Map<String, Set<Object>> known = foreign;
        if (known == null) {
            known = find();
            foreign = known;
        }
        Set<Object> constants = known.get(text);
        if (constants != null && constants.size() > 1) {
            throw new IllegalArgumentException(
                    "\"%s\" could be any of %s of %s; add an upcaster that replaces it by the name"
                            .formatted(
                                    text,
                                    constants.stream().map(it -> ((Enum<?>) it).name()).toList(),
                                    type.getName()));
        }
        return constants == null ? null : constants.iterator().next();
    }

    private Map<String, Set<Object>> find() {
        Map<String, Set<Object>> forms = new HashMap<>();
        Object[] constants = type.getEnumConstants();
        for (Object constant : constants) {
            String name = ((Enum<?>) constant).name();
            String text = String.valueOf(constant.toString());
            if (!name.equals(text)) {
                forms.computeIfAbsent(name, form -> new LinkedHashSet<>()).add(constant);
                forms.computeIfAbsent(text, form -> new LinkedHashSet<>()).add(constant);
            }
        }
        for (int i = 0; i < constants.length && !forms.isEmpty(); i++) {
            JsonElement own = JsonTrees.parse(json.write(constants[i]));
            if (own.isJsonPrimitive()) {
                forms.remove(own.getAsString());
            }
        }
        return forms;
    }
}
