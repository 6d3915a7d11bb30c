package io.ridgeline.console;

import io.ridgeline.admin.Plurals;
import io.ridgeline.admin.json.ClientJson;
import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.api.forms.JsonText;
import io.ridgeline.client.ClusterCalls;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamPage;
import io.ridgeline.spi.storage.Condition;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Answers the requests for streams and events. A page has `items`, and `next` with the parameters
/// for the next page, if there is one.
final class EventQueries {
    private static final int PAGE_ITEMS = 50;
    private static final int PAGE_BYTES_MAX = 16 << 20;

    /// The time after which a page of a stream or partition ends, while it passes over events that
    /// are too new.
    private static final long PAGE_NANOS = TimeUnit.SECONDS.toNanos(2);

    private static final int PREVIEW_BYTES = 240;
    private static final int CONTENT_BYTES_MAX = 256 << 10;

    private EventQueries() {}

    /// {@return a page of streams} The one whose whole name was entered comes first, even if a
    /// storage without an index of names would take minutes to reach it.
    static JsonFields streams(RidgelineClient client, Parameters parameters) {
        String prefix = parameters.text("prefix");
        String token = parameters.text("pageToken");
        Optional<StreamPage.Summary> exact =
                prefix.isEmpty() ? Optional.empty() : ClusterCalls.of(client).stream(prefix);
        StreamPage page = client.streams(prefix, token, PAGE_ITEMS);
        Stream<StreamPage.Summary> others =
                page.streams().stream()
                        .filter(each ->
                                exact.isEmpty()
                                        || !each.stream().equals(prefix)
                                        || !each.partitionKey().equals(prefix));
        return page(
                Stream.concat(token.isEmpty() ? exact.stream() : Stream.empty(), others)
                        .map(ClientJson::of)
                        .toList(),
                page.nextPageToken().isEmpty()
                        ? null
                        : new JsonFields().put("pageToken", page.nextPageToken()));
    }

    /// {@return a page of events, newest first; or the one with the requested id} The page scans
    /// instead if a field has no index.
    static JsonFields events(RidgelineClient client, Parameters parameters, EventDecoder decoder) {
        EventSelection selection = EventSelection.of(parameters);
        Predicate<RecordedEvent> criteria = EventCriteria.of(parameters);
        if (!parameters.text("id").isBlank()) {
            String key = parameters.text("key");
            UUID id = parameters.id("id");
            return page(
                    (key.isEmpty() ? client.get(id) : client.get(id, key))
                                    .filter(criteria)
                                    .map(event -> summary(event, decoder.decode(event)))
                                    .stream()
                                    .toList(),
                    null);
        }
        boolean isAll = selection.source().equals(Source.all());
        Read read = selection.newestFirst(client, parameters);
        if (isAll || parameters.text("until").isBlank()) {
            // One more event tells whether there is a next page.
            read.limit(PAGE_ITEMS + 1);
        }
        List<JsonFields> found = new ArrayList<>();
        long bytesLeft = PAGE_BYTES_MAX;
        long startNanos = System.nanoTime();
        long lastOrdinal = Long.MAX_VALUE;
        try (EventIterator events = read.iterator()) {
            while (events.hasNext()) {
                RecordedEvent event = events.next();
                if (found.size() == PAGE_ITEMS || bytesLeft <= 0) {
                    // A text, since JavaScript would round the number.
                    return page(
                            found,
                            isAll
                                    ? new JsonFields().put("before", Long.toString(lastOrdinal))
                                    : EventSelection.from(selection.source(), event));
                } else if (isAll || criteria.test(event)) {
                    bytesLeft -= event.sizeBytes();
                    found.add(summary(event, decoder.decode(event)));
                    // The placeholder of a lost event is not at the place of its ordinal.
                    lastOrdinal =
                            event.type().equals(Condition.GIVEN_UP_TYPE)
                                    ? lastOrdinal
                                    : event.ordinal();
                } else if (System.nanoTime() - startNanos >= PAGE_NANOS) {
                    return page(found, EventSelection.from(selection.source(), event));
                }
            }
        }
        return page(found, null);
    }

    /// {@return an event with the beginning of its data and metadata in Base64} Binary data also
    /// comes `decoded`, or with the reason why it is `undecoded`.
    static JsonFields event(RidgelineClient client, Parameters parameters, EventDecoder decoder) {
        RecordedEvent event = find(client, parameters);
        EventDecoder.Result result = decoder.decodeOrExplain(event);
        JsonFields json =
                summary(event, result)
                        .put("contentType", event.contentType())
                        .put("schemaId", event.schemaId())
                        .put("data", content(event.data()))
                        .put("metadata", content(event.metadata()));
        return switch (result) {
            case EventDecoder.Plain _ -> json;
            case EventDecoder.Failed(String reason) -> json.put("undecoded", reason);
            case EventDecoder.Decoded(String text, int schemaId, String format) ->
                    json.put(
                            "decoded",
                            content(StandardCharsets.UTF_8.encode(text))
                                    .put("schemaId", schemaId)
                                    .put("format", format));
        };
    }

    /// {@return the event at a `version` of a stream, or else at a `sequence` of a partition}
    static RecordedEvent find(RidgelineClient client, Parameters parameters) {
        boolean isByVersion = !parameters.text("stream").isEmpty();
        long place = parameters.number(isByVersion ? "version" : "sequence");
        Source source =
                isByVersion
                        ? Source.stream(parameters.text("stream"), parameters.text("key"))
                        : Source.partition(parameters.partition());
        try (Stream<RecordedEvent> events = client.read(source).from(place).limit(1).stream()) {
            return events.findFirst()
                    .filter(found -> (isByVersion ? found.version() : found.sequence()) == place)
                    .orElseThrow(() ->
                            new ConsoleError(
                                    ErrorCode.NOT_FOUND,
                                    "there is no such event; it may have been deleted"));
        }
    }

    /// {@return an event as a row of a list}
    static JsonFields summary(RecordedEvent event, EventDecoder.Result decoding) {
        return new JsonFields()
                .put("id", event.id().toString())
                .put("stream", event.stream())
                .put("partitionKey", event.partitionKey())
                .put("version", event.version())
                .put("partition", event.partition())
                .put("sequence", event.sequence())
                .put("type", event.type())
                .put(
                        "removed",
                        event.isSkipped() ? (event.isErased() ? "erased" : "skipped") : null)
                .put("created", event.created().toString())
                .put("ordinal", Long.toString(event.ordinal()))
                .put("committed", event.commitTime().map(Instant::toString).orElse(null))
                .put(
                        "tags",
                        event.tags().stream().map(tag -> tag.key() + "=" + tag.value()).toList())
                .put("preview", preview(event.data(), decoding));
    }

    private static String preview(ByteBuffer data, EventDecoder.Result decoding) {
        if (decoding instanceof EventDecoder.Decoded decoded) {
            return beginning(decoded.json(), PREVIEW_BYTES);
        }
        return JsonText.isBinary(data)
                ? Plurals.counted(data.remaining(), "byte") + " of binary data"
                : new String(beginning(data, PREVIEW_BYTES), StandardCharsets.UTF_8);
    }

    /// {@return the first characters of a text, without half of a surrogate pair at the end}
    static String beginning(String text, int lengthMax) {
        if (text.length() <= lengthMax) {
            return text;
        }
        return text.substring(
                0, Character.isLowSurrogate(text.charAt(lengthMax)) ? lengthMax - 1 : lengthMax);
    }

    /// {@return the `size` of some bytes, and their beginning in `base64`}
    static JsonFields content(ByteBuffer bytes) {
        return new JsonFields()
                .put("size", bytes.remaining())
                .put(
                        "base64",
                        Base64.getEncoder().encodeToString(beginning(bytes, CONTENT_BYTES_MAX)));
    }

    private static byte[] beginning(ByteBuffer bytes, int lengthMax) {
        byte[] copy = new byte[Math.min(bytes.remaining(), lengthMax)];
        bytes.get(bytes.position(), copy);
        return copy;
    }

    private static JsonFields page(List<JsonFields> items, @Nullable JsonFields next) {
        return new JsonFields().put("items", items).put("next", next);
    }
}
