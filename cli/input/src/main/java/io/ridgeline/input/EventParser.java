package io.ridgeline.input;

import com.fasterxml.jackson.core.JsonToken;
import io.ridgeline.api.forms.Ids;
import io.ridgeline.api.forms.JsonText;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Tag;
import io.ridgeline.client.TransactionTag;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads events in the format that `ridgeline read --json` prints. Refuses unknown fields, because
/// a misspelt field would otherwise be lost silently.
public final class EventParser extends JsonSource {
    private static final String FIELDS =
            "stream, type, data, contentType, id, metadata, tags, timestamp, schemaId, partitionKey";

    /// The fields that `null` leaves out, as the row of a table has it for an empty column.
    private static final Set<String> OPTIONAL =
            Set.of(
                    "id",
                    "timestamp",
                    "tags",
                    "contentType",
                    "partitionKey",
                    "schemaId",
                    "dataText",
                    "dataBase64",
                    "metadataText",
                    "metadataBase64");

    /// A date that no time follows.
    private static final Pattern DATE =
            Pattern.compile("\\s*[+-]?[0-9]+-[0-9]{2}-[0-9]{2}(?![Tt ][0-9]).*");

    private final Function<String, Instant> timestamps;
    private final boolean nullIsEmpty;
    private final Defaults defaults;
    // The fields of the current event. Alternatives such as data and dataBase64 share a name.
    private final Map<String, Object> fields = new TreeMap<>();
    private List<Tag> tags = List.of();
    private boolean hasTimeOfDay;

    /// Supplies the fields that an event leaves out.
    @FunctionalInterface
    public interface Defaults {
        /// {@return the stream; null if each event must name it}
        default @Nullable String stream() {
            return null;
        }

        /// {@return the partition key of a stream}
        default String partitionKey(String stream) {
            return stream;
        }

        /// {@return the id of the next event without one}
        ///
        /// @param event has a new, random id
        UUID id(String partitionKey, String stream, EventData event, @Nullable Instant timestamp);
    }

    /// Creates a parser for a file. It derives missing ids from the content.
    ///
    /// @param timestamps parses the times of events
    public EventParser(InputStream in, Timestamps timestamps) throws IOException {
        this(in, timestamps, "");
    }

    /// Creates a parser for a file that derives missing ids from the content and a secret.
    ///
    /// @param idSecret empty for none
    public EventParser(InputStream in, Timestamps timestamps, String idSecret) throws IOException {
        this(in, InputLimits.FILE, timestamps::parse, new EventIdGenerator(idSecret)::of, false);
    }

    /// Creates a parser for a request.
    ///
    /// @param timestamps parses the times of events, or throws [DateTimeException]
    public EventParser(
            InputStream in,
            InputLimits limits,
            Function<String, Instant> timestamps,
            Defaults defaults)
            throws IOException {
        this(in, limits, timestamps, defaults, false);
    }

    private EventParser(
            InputStream in,
            InputLimits limits,
            Function<String, Instant> timestamps,
            Defaults defaults,
            boolean nullIsEmpty)
            throws IOException {
        super(in, limits);
        this.defaults = defaults;
        this.timestamps = timestamps;
        this.nullIsEmpty = nullIsEmpty;
    }

    /// {@return a parser for the exports of release 0.1, in which `null` stands for empty data or
    /// metadata}
    public static EventParser withNullAsEmpty(InputStream in, Timestamps timestamps)
            throws IOException {
        return new EventParser(
                in, InputLimits.FILE, timestamps::parse, new EventIdGenerator("")::of, true);
    }

    @Override
    void field(String name) throws IOException {
        if (parser.currentToken() == JsonToken.VALUE_NULL && OPTIONAL.contains(name)) {
            return;
        }
        switch (name) {
            case "stream", "type", "contentType", "partitionKey", "dataText", "metadataText" ->
                    put(name, string(name));
            case "data", "metadata" -> {
                boolean isEmpty = nullIsEmpty && parser.currentToken() == JsonToken.VALUE_NULL;
                put(name, isEmpty ? "" : raw());
            }
            case "dataBase64", "metadataBase64" -> put(name, base64(name));
            case "id" -> put(name, id(string(name)));
            case "timestamp" -> {
                put(name, timestamp());
                hasTimeOfDay =
                        parser.currentToken().isNumeric()
                                || !DATE.matcher(parser.getText()).matches();
            }
            case "schemaId" -> put(name, schemaId());
            case "tags" -> tags();
            // The target assigns its own.
            case "ordinal", "commitTime" -> parser.skipChildren();
            case "version", "partition", "sequence" -> {
                // These belong to the store that the event was read from.
                wholeNumber().ifPresent(number -> fields.put(name, number));
                parser.skipChildren();
            }
            default ->
                    throw wrong(
                            "unknown field '%s'; there are %s. Other fields go into data or metadata"
                                    .formatted(name, FIELDS));
        }
    }

    private void put(String name, Object value) {
        if (fields.put(name, value) != null) {
            throw wrong(name + " appears twice");
        }
    }

    private UUID id(String value) {
        return Ids.parse(value)
                .orElseThrow(() ->
                        wrong(
                                "id is not a UUID: '%s'. Without an id one is derived from the content;"
                                                .formatted(value)
                                        + " keep this one in a tag or in the metadata"));
    }

    private Instant timestamp() throws IOException {
        try {
            return timestamps.apply(
                    parser.currentToken().isNumeric() ? parser.getText() : string("timestamp"));
        } catch (DateTimeException e) {
            throw wrong("timestamp: " + e.getMessage());
        }
    }

    private int schemaId() throws IOException {
        long id = wholeNumber().orElse(-1);
        if (id >>> Integer.SIZE != 0) {
            throw wrong("schemaId is not a number from 0 to 4294967295");
        }
        return (int) id;
    }

    /// {@return the current value, if it is a whole number} Spreadsheets and data frames write 1 as
    /// `1.0`.
    private OptionalLong wholeNumber() throws IOException {
        if (!parser.currentToken().isNumeric()) {
            return OptionalLong.empty();
        }
        try {
            return OptionalLong.of(new BigDecimal(parser.getText()).longValueExact());
        } catch (ArithmeticException | NumberFormatException _) {
            return OptionalLong.empty();
        }
    }

    /// Reads an object of strings, or of arrays of strings for several tags with the same key.
    private void tags() throws IOException {
        if (parser.currentToken() != JsonToken.START_OBJECT) {
            throw wrong(
                    "tags is not an object such as {\"genre\":[\"jazz\",\"live\"],\"land\":\"de\"}");
        }
        put("tags", true);
        List<Tag> found = new ArrayList<>();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String key = unicode(parser.currentName());
            if (parser.nextToken() == JsonToken.START_ARRAY) {
                while (parser.nextToken() != JsonToken.END_ARRAY) {
                    addTag(found, key, "a value of the tag '" + key + "'");
                }
            } else {
                addTag(found, key, "tag '" + key + "'");
            }
        }
        if (found.stream().distinct().count() < found.size()) {
            throw wrong("a tag appears twice, with the same key and value");
        }
        // The parts of an exported transaction are imported one by one.
        found.removeIf(tag -> tag.key().equals(TransactionTag.KEY));
        // Only the store marks metadata whose limits delete events.
        found.removeIf(tag -> tag.key().equals("$limits"));
        tags = found;
    }

    private void addTag(List<Tag> found, String key, String description) throws IOException {
        if (parser.currentToken() != JsonToken.VALUE_NULL) {
            found.add(new Tag(key, string(description)));
            requireFew(found.size(), "tags");
        }
    }

    private byte[] content(String name) {
        Object json = fields.get(name);
        Object exact = fields.get(name + "Text");
        Object bytes = fields.get(name + "Base64");
        if ("null".equals(json) && (exact != null || bytes != null)) {
            json = null;
        }
        if (bytes instanceof byte[] binary) {
            if (json != null || exact != null) {
                throw wrong("%s and %sBase64 exclude each other".formatted(name, name));
            }
            return binary;
        } else if (json != null
                && exact != null
                && !JsonText.isSame((String) json, (String) exact)) {
            throw wrong(
                    "%s and %sText differ: remove %sText if %s was changed"
                            .formatted(name, name, name, name));
        }
        String written = exact == null ? (String) json : (String) exact;
        return written == null ? new byte[0] : written.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    void reset() {
        fields.clear();
        hasTimeOfDay = false;
        tags = List.of();
    }

    @Override
    InputEvent event() {
        if (!(fields.getOrDefault("stream", defaults.stream()) instanceof String stream)) {
            throw wrong("stream is missing");
        } else if (!(fields.get("type") instanceof String type)) {
            throw wrong("type is missing");
        } else {
            EventData event =
                    EventData.of(
                                    type,
                                    (String) fields.getOrDefault("contentType", ""),
                                    content("data"))
                            .withMetadata(content("metadata"))
                            .withSchemaId((int) fields.getOrDefault("schemaId", 0));
            for (Tag tag : tags) {
                event = event.withTag(tag.key(), tag.value());
            }
            Instant timestamp = (Instant) fields.get("timestamp");
            if (timestamp != null) {
                event = event.withCreated(timestamp);
            }
            String given = (String) fields.getOrDefault("partitionKey", "");
            String key = given.isEmpty() ? defaults.partitionKey(stream) : given;
            UUID id = (UUID) fields.get("id");
            try {
                return new InputEvent(
                        line(),
                        key,
                        stream,
                        event.withId(id == null ? defaults.id(key, stream, event, timestamp) : id),
                        // Only in an export is the meaning of a version known.
                        fields.containsKey("sequence") || InputEvent.isEndType(type)
                                ? (long) fields.getOrDefault("version", -1L)
                                : -1,
                        // The due time identifies a timer, and the other two types are no events.
                        id == null
                                && !hasTimeOfDay
                                && !type.equals(ReservedNames.TIMER_TYPE)
                                && !type.equals(ReservedNames.SKIPPED_TYPE)
                                && !InputEvent.isEndType(type));
            } catch (IllegalStateException e) {
                throw wrong(
                        "too many different events without an id in one input: give them ids, or"
                                + " split the input");
            }
        }
    }
}
