package io.ridgeline.client.typed;

import com.google.gson.JsonElement;
import io.ridgeline.client.Upcasters;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Reads the entries of an [EventContract] with today's records, as if they were stored events.
///
/// @param recorded all entries of the file, oldest first within each type
record ContractCheck(RecordCodec<?> codec, List<ContractEntry> recorded) {
    /// {@return why the events of an entry would be misread or overlooked, and what to do}
    Optional<String> problemWith(ContractEntry entry) {
        RecordType type = codec.types().named(entry.type());
        if (type == null) {
            return codec.types().ignores(entry.type())
                    ? Optional.empty()
                    : Optional.of(describeLostType(entry));
        }
        int schema = Math.max(1, type.schema());
        Upcasters steps = codec.types().upcastersOf(entry.type());
        if (entry.schema() > type.readsUpTo()) {
            return Optional.of(
                    "its record has the lower schema %d. Raise that again".formatted(schema));
        } else if (entry.schema() < schema && steps == null) {
            return Optional.of(
                    "its record has schema %d, but no upcaster. Add one with EventTypes.upcasting, and give the contract these EventTypes"
                            .formatted(schema));
        }
        try {
            byte[] data = bytesOf(entry.sample());
            RecordReading reading =
                    new RecordReading(
                            codec.json(),
                            steps == null ? data : steps.upcast(entry.type(), entry.schema(), data),
                            type);
            boolean isSameSchema = entry.schema() == schema;
            if (steps != null && entry.schema() < schema) {
                for (JsonElement other : entry.samplesOfConstants()) {
                    codec.json()
                            .read(
                                    steps.upcast(entry.type(), entry.schema(), bytesOf(other)),
                                    type.record());
                }
            }
            return reading.misfit(false)
                    .or(() ->
                            isSameSchema ? changedValue(entry, reading.value()) : Optional.empty())
                    .or(() -> isSameSchema ? changedConstant(entry, type) : Optional.empty())
                    .or(() -> newTag(entry, type, reading.value()))
                    .or(() -> renamedTagValue(entry, type))
                    .or(() -> refusedNull(entry, type, steps));
        } catch (RuntimeException e) {
            return Optional.of(
                    "its sample cannot be read: %s. Undo the change, or raise the schema and add an upcaster"
                            .formatted(
                                    String.valueOf(e.getMessage()).lines().findFirst().orElse("")));
        }
    }

    private String describeLostType(ContractEntry entry) {
        Set<String> added = new TreeSet<>(codec.types().names());
        recorded.forEach(each -> added.remove(each.type()));
        return ("it has no record, so queries would overlook its events, and loads would fail. If its record was renamed%s, give that @EventType(\"%s\")."
                        + " If you do not need these events, name them in EventTypes.ignoring")
                .formatted(
                        added.isEmpty() ? "" : " to " + String.join(" or ", added), entry.type());
    }

    /// Samples have no nulls, so this tries one in each component that was not a primitive.
    private Optional<String> refusedNull(
            ContractEntry entry, RecordType type, @Nullable Upcasters steps) {
        for (Map.Entry<String, JsonElement> sample : entry.samplesWithNull().entrySet()) {
            byte[] data = bytesOf(sample.getValue());
            try {
                codec.json()
                        .read(
                                steps == null
                                        ? data
                                        : steps.upcast(entry.type(), entry.schema(), data),
                                type.record());
            } catch (RuntimeException e) {
                // Other failures do not count: a constructor may always have refused null.
                for (Throwable cause = e; cause != null; cause = cause.getCause()) {
                    if (cause instanceof StoredNumbers.NoValueException) {
                        return Optional.of(
                                "%s may be stored as null, but %s"
                                        .formatted(sample.getKey(), cause.getMessage()));
                    }
                }
            }
        }
        return Optional.empty();
    }

    private static Optional<String> changedValue(ContractEntry entry, Object event) {
        SortedMap<String, String> values = ContractEntry.valuesOf(event);
        return entry.values().entrySet().stream()
                .filter(old ->
                        !old.getValue().equals(values.getOrDefault(old.getKey(), old.getValue())))
                .findFirst()
                .map(old ->
                        "%s was stored as %s, but is read as %s. Undo the change of the record or the mapper, or raise the schema and add an upcaster"
                                .formatted(old.getKey(), old.getValue(), values.get(old.getKey())));
    }

    private Optional<String> changedConstant(ContractEntry entry, RecordType type) {
        for (Map.Entry<String, Class<?>> each : new Shape(type.record()).enums().entrySet()) {
            Map<String, JsonElement> forms =
                    entry.constants().getOrDefault(each.getKey(), new TreeMap<>());
            for (Map.Entry<String, JsonElement> form : forms.entrySet()) {
                if (!isReadRight(form.getKey(), form.getValue(), each.getValue(), forms.keySet())) {
                    return Optional.of(
                            "the constant %s of %s was stored as %s, which is not read as that any more. Keep the constant, name the stored form in @JsonAlias, or raise the schema and add an upcaster"
                                    .formatted(form.getKey(), each.getKey(), form.getValue()));
                }
            }
        }
        return Optional.empty();
    }

    /// A constant may be renamed, or be merged into another one, but not be mistaken for another.
    private boolean isReadRight(
            String name, JsonElement form, Class<?> type, Set<String> oldNames) {
        if (form.isJsonObject()) {
            return true;
        }
        try {
            if (!(codec.json().read(bytesOf(form), type) instanceof Enum<?> read)) {
                return false;
            }
            boolean isGone = !namesOf(type).contains(name);
            return read.name().equals(name)
                    || (isGone
                            && (!oldNames.contains(read.name())
                                    || form.getAsJsonPrimitive().isString()));
        } catch (RuntimeException e) {
            return false;
        }
    }

    /// A tag has the name of its constant as its value, even if the JSON uses another form.
    private static Optional<String> renamedTagValue(ContractEntry entry, RecordType type) {
        Map<String, Class<?>> enums = new Shape(type.record()).enums();
        for (RecordType.TagSource source : type.tagged()) {
            for (Map.Entry<String, Class<?>> each : enums.entrySet()) {
                if (each.getKey().split("[.\\[]", 2)[0].equals(source.component())) {
                    Set<String> gone =
                            new TreeSet<>(
                                    entry.constants()
                                            .getOrDefault(each.getKey(), new TreeMap<>())
                                            .keySet());
                    gone.removeAll(namesOf(each.getValue()));
                    if (!gone.isEmpty()) {
                        return Optional.of(
                                "stored events have the tag %s with the values %s, which are no longer constants, so queries would overlook them. Keep these constants"
                                        .formatted(source.key(), gone));
                    }
                }
            }
        }
        return Optional.empty();
    }

    private static List<String> namesOf(Class<?> enumType) {
        return Arrays.stream(enumType.getEnumConstants()).map(it -> ((Enum<?>) it).name()).toList();
    }

    private static Optional<String> newTag(ContractEntry entry, RecordType type, Object event) {
        return ContractEntry.textsOf(type.tagsOf(event)).stream()
                .filter(tag -> !entry.tags().contains(tag))
                .findFirst()
                .map(tag ->
                        "its sample now has the tag %s, but was stored with %s, so a query for that tag would overlook stored events. Undo the change, or use a new type for the events with this tag"
                                .formatted(tag, entry.tags()));
    }

    private static byte[] bytesOf(JsonElement json) {
        return json.toString().getBytes(StandardCharsets.UTF_8);
    }
}
