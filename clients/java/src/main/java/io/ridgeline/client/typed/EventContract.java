package io.ridgeline.client.typed;

import com.google.gson.GsonBuilder;
import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Fails a test if a record has changed so that stored events would be misread or overlooked. It
/// keeps the type, schema, tags and a sample of each event in a file, which belongs under version
/// control. It needs no server, and suits any test framework. Immutable.
///
/// ```java
/// EventContract.of(CartEvent.class).verify(Path.of("src/test/resources/cart-events.json"));
/// ```
///
/// In Spring Boot and Quarkus, pass `typed.events(CartEvent.class)` instead of the class, so that
/// the contract uses the application's mapper and upcasters.
///
/// @param <E> the sealed interface of the events
public final class EventContract<E> {
    private static final int FORMAT = 1;

    private final EventTypes<E> types;
    private final @Nullable JsonMapping json;
    private final List<E> samples;

    private EventContract(EventTypes<E> types, @Nullable JsonMapping json, List<E> samples) {
        this.types = types;
        this.json = json;
        this.samples = samples;
    }

    /// {@return the contract of a sealed interface, with the [default
    /// mapping][TypedClient#defaultMapping]}
    ///
    /// @param <E> the sealed interface
    /// @throws IllegalArgumentException if [EventTypes#of] refuses it
    public static <E> EventContract<E> of(Class<E> sealed) {
        return of(EventTypes.of(sealed));
    }

    /// {@return the contract of the given event types, with their upcasters and the default
    /// mapping}
    ///
    /// @param <E> the sealed interface
    public static <E> EventContract<E> of(EventTypes<E> types) {
        return new EventContract<>(types, null, List.of());
    }

    /// {@return the contract of an application's events, with its mapper and its upcasters}
    ///
    /// @param <E> the sealed interface
    public static <E> EventContract<E> of(TypedEvents<E> events) {
        return of(events.types()).withMapping(events.codec().json());
    }

    /// {@return a copy that converts events with the given JSON mapping, such as the application's
    /// own} Without one, a contract uses the [default mapping][TypedClient#defaultMapping].
    public EventContract<E> withMapping(JsonMapping mapping) {
        return new EventContract<>(types, mapping, samples);
    }

    /// {@return a copy that uses the given event as a sample of its record, instead of a generated
    /// one} Give a sample if the record's constructor validates its arguments. Fill every
    /// component, with a value that is the same in each run.
    public EventContract<E> withSample(E event) {
        List<E> more = new ArrayList<>(samples);
        more.add(event);
        return new EventContract<>(types, json, more);
    }

    /// Checks that the current records read every sample in the contract file as it was written. If
    /// they do, it adds samples of new or changed records to the file, and keeps the old ones.
    ///
    /// @param file the contract file, which is created if it is missing
    /// @throws AssertionError if stored events would be misread or overlooked, with the remedy. It
    ///   is also thrown once after this method has changed the file, so that no build passes with
    ///   an outdated one
    /// @throws UncheckedIOException if the file cannot be read or written
    public void verify(Path file) {
        RecordCodec<E> codec =
                new RecordCodec<>(json == null ? TypedClient.defaultMapping() : json, types);
        List<ContractEntry> entries = read(file);
        ContractCheck check = new ContractCheck(codec, entries);
        List<String> problems =
                entries.stream()
                        .flatMap(entry ->
                                check.problemWith(entry).stream()
                                        .map(problem ->
                                                "- %s, schema %d: %s."
                                                        .formatted(
                                                                entry.type(),
                                                                entry.schema(),
                                                                problem)))
                        .distinct()
                        .toList();
        if (!problems.isEmpty()) {
            throw new AssertionError(
                    "%s would misread or overlook the events that %s records:\n%s\nIf no events of such an entry are stored, or you accept this, delete the entry."
                            .formatted(
                                    types.root().getSimpleName(),
                                    file,
                                    String.join("\n", problems)));
        }
        List<ContractEntry> added = new ArrayList<>();
        for (String type : types.names()) {
            for (ContractEntry entry :
                    entriesOf(codec, Objects.requireNonNull(types.named(type)))) {
                if (entries.stream().noneMatch(entry::hasSameForm)) {
                    entries.add(entry);
                    added.add(entry);
                }
            }
        }
        if (!added.isEmpty()) {
            write(file, entries);
            throw new AssertionError(
                    "added the new forms of %s to %s. No stored event is affected: commit the file, and run the test again"
                            .formatted(
                                    added.stream().map(ContractEntry::type).distinct().toList(),
                                    file));
        }
    }

    private List<ContractEntry> entriesOf(RecordCodec<E> codec, RecordType type) {
        List<E> events = samples.stream().filter(type.record()::isInstance).toList();
        try {
            return events.isEmpty()
                    ? IntStream.range(0, new Shape(type.record()).variants())
                            .mapToObj(variant -> generate(codec, type, variant))
                            .toList()
                    : events.stream().map(event -> ContractEntry.of(codec, event)).toList();
        } catch (IllegalArgumentException | EventMappingException e) {
            throw new AssertionError(
                    "cannot record a sample of %s: %s. Correct the record, or give a sample with EventContract.withSample"
                            .formatted(type.record().getSimpleName(), e.getMessage()),
                    e);
        }
    }

    private ContractEntry generate(RecordCodec<E> codec, RecordType type, int variant) {
        try {
            return ContractEntry.of(
                    codec, types.root().cast(Samples.of(type.record(), variant, false)));
        } catch (IllegalArgumentException | EventMappingException e) {
            return ContractEntry.of(
                    codec, types.root().cast(Samples.of(type.record(), variant, true)));
        }
    }

    private static List<ContractEntry> read(Path file) {
        List<ContractEntry> entries = new ArrayList<>();
        if (Files.notExists(file)) {
            return entries;
        }
        try {
            byte[] bytes = Files.readAllBytes(file);
            // Some editors on Windows save UTF-16, whose byte order mark begins with FE or FF.
            boolean isUtf16 = bytes.length > 0 && Byte.toUnsignedInt(bytes[0]) >= 0xFE;
            String text =
                    new String(bytes, isUtf16 ? StandardCharsets.UTF_16 : StandardCharsets.UTF_8);
            JsonObject root = JsonParser.parseString(text).getAsJsonObject();
            if (!root.has("format")
                    || root.get("format").getAsInt() != FORMAT
                    || !root.has("events")) {
                throw new IllegalArgumentException(
                        "expected \"format\": " + FORMAT + " and \"events\"");
            }
            root.getAsJsonArray("events")
                    .forEach(entry -> entries.add(ContractEntry.fromJson(entry.getAsJsonObject())));
            return entries;
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + file + ": " + e, e);
        } catch (RuntimeException e) {
            throw new AssertionError(
                    "%s is not a contract of events: %s. Restore it from version control; after a conflict in a merge, keep the entries of both sides"
                            .formatted(
                                    file,
                                    String.valueOf(e.getMessage()).lines().findFirst().orElse("")),
                    e);
        }
    }

    private static void write(Path file, List<ContractEntry> entries) {
        JsonArray events = new JsonArray();
        entries.stream()
                .sorted(Comparator.comparing(ContractEntry::type))
                .forEach(entry -> events.add(entry.toJson()));
        JsonObject root = new JsonObject();
        root.addProperty("format", FORMAT);
        root.add("events", events);
        String text =
                new GsonBuilder()
                        .setPrettyPrinting()
                        .serializeNulls()
                        .disableHtmlEscaping()
                        .create()
                        .toJson(root);
        try {
            Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
            Files.writeString(file, text + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException("cannot write " + file + ": " + e, e);
        }
    }
}
