package io.ridgeline.client.typed;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import io.ridgeline.client.internal.ValueFields;
import io.ridgeline.client.typed.MissingProperties.Gap;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// A record as a mapping has read it, and the evidence of whether the JSON was that record's.
/// Mappers ignore unknown properties and fill in missing ones, so they read almost any object.
final class RecordReading {
    private final JsonMapping json;
    private final byte[] data;
    private final Object value;
    private final MissingProperties missing = new MissingProperties();
    private final List<Gap> gaps;
    private @Nullable JsonElement stored;
    private @Nullable JsonElement rewritten;
    private boolean isUnwritable;

    /// @throws RuntimeException if the mapping refuses the data
    RecordReading(JsonMapping json, byte[] data, RecordType type) {
        this.json = json;
        this.data = data;
        Object singleton = type.singleton();
        value =
                singleton != null
                        ? singleton
                        : missing.during(() ->
                                        Optional.<Object>ofNullable(json.read(data, type.record())))
                                .orElseThrow(
                                        () -> new IllegalArgumentException("its data is null"));
        gaps = missing.isReported() ? missing.gaps() : List.copyOf(guessGaps());
    }

    Object value() {
        return value;
    }

    /// For other libraries than Jackson: a component is missing if it has its default value, and
    /// the JSON does not say so.
    private List<Gap> guessGaps() {
        List<Field> fields = ValueFields.of(value.getClass());
        List<String> names = new ArrayList<>();
        for (Field field : fields) {
            if (isDefault(ValueFields.valueOf(field, value))
                    && JsonTrees.objectAt(stored(), "").entrySet().stream()
                            .noneMatch(member ->
                                    JacksonAnnotations.isSameName(member.getKey(), field.getName())
                                            && JsonTrees.isDefault(member.getValue()))) {
                names.add(field.getName());
            }
        }
        return names.isEmpty()
                ? List.of()
                : List.of(new Gap("", value.getClass(), names, key -> false));
    }

    /// {@return whether the application has said that a field is not to be stored}
    boolean isIgnored(Field field) {
        return JacksonAnnotations.isIgnored(field)
                || missing.ignoredOf(field.getDeclaringClass()).stream()
                        .anyMatch(name -> JacksonAnnotations.isSameName(name, field.getName()));
    }

    /// {@return whether a component is null, 0 or false}
    static boolean isDefault(@Nullable Object component) {
        return component == null
                || component.equals(false)
                || (component instanceof Number number && number.doubleValue() == 0);
    }

    /// {@return the JSON pointers of the properties that the data lacks}
    List<String> missing() {
        return gaps.stream()
                .flatMap(gap -> missingIn(gap).stream().map(name -> gap.pointer() + "/" + name))
                .toList();
    }

    private List<String> missingIn(Gap gap) {
        JsonObject object = JsonTrees.objectAt(stored(), gap.pointer());
        return gap.names().stream()
                .filter(name -> !object.has(name))
                .filter(name ->
                        JacksonAnnotations.aliasesOf(gap.owner(), name).stream()
                                .noneMatch(object::has))
                .toList();
    }

    /// {@return why the data may not be this record's} That is so if one of its objects both lacks
    /// a property and has an unknown one, as after a renaming.
    ///
    /// @param mayOmitNulls whether the writer may have had null in a component. A mapper that
    ///   leaves out nulls then writes the same as a record without that component
    Optional<String> misfit(boolean mayOmitNulls) {
        for (Gap gap : gaps) {
            List<String> unknown = unknownIn(gap);
            List<String> lacking = unknown.isEmpty() ? List.of() : missingIn(gap);
            if (lacking.stream()
                    .anyMatch(name -> !mayOmitNulls || !mayBeOmitted(gap, name, unknown))) {
                return Optional.of(describeRename(gap, unknown, lacking));
            }
        }
        return Optional.empty();
    }

    private boolean mayBeOmitted(Gap gap, String name, List<String> unknown) {
        return !JsonTrees.objectAt(rewritten(), gap.pointer()).has(name)
                && !isUnwritable
                && unknown.stream().noneMatch(key -> JacksonAnnotations.isSameName(key, name));
    }

    private static String describeRename(Gap gap, List<String> unknown, List<String> lacking) {
        for (String name : lacking) {
            for (String key : unknown) {
                if (JacksonAnnotations.isSameName(key, name)) {
                    return "its JSON has %s/%s, but the mapper expects %s. If the mapper's naming has changed, give the events a JsonMapping with the old naming, or add @JsonAlias(\"%2$s\")"
                            .formatted(gap.pointer(), key, name);
                }
            }
        }
        return ("its JSON has %s%s, but not %s. If a component was renamed, add @JsonAlias(\"%s\") to it, or raise the schema and add an upcaster."
                        + " If it was removed, add @JsonIgnoreProperties(\"%4$s\") to %s")
                .formatted(
                        unknown,
                        gap.pointer().isEmpty() ? "" : " in " + gap.pointer(),
                        lacking,
                        unknown.get(0),
                        gap.owner().getSimpleName());
    }

    private List<String> unknownIn(Gap gap) {
        return JsonTrees.objectAt(stored(), gap.pointer()).keySet().stream()
                .filter(key -> isUnknown(gap, key))
                .toList();
    }

    /// The mapper also writes properties that it does not read, such as the id of a subtype.
    private boolean isUnknown(Gap gap, String key) {
        return !gap.isKnown().test(key)
                && !JsonTrees.objectAt(stored(), gap.pointer()).get(key).isJsonNull()
                && !JacksonAnnotations.isKnown(gap.owner(), key)
                && !JsonTrees.objectAt(rewritten(), gap.pointer()).has(key);
    }

    private JsonElement stored() {
        if (stored == null) {
            stored = JsonTrees.parse(data);
        }
        return stored;
    }

    private JsonElement rewritten() {
        if (rewritten == null) {
            try {
                rewritten = JsonTrees.parse(json.write(value));
            } catch (RuntimeException e) {
                // A getter may fail on a missing component, which does not make the data wrong.
                rewritten = new JsonObject();
                isUnwritable = true;
            }
        }
        return rewritten;
    }
}
