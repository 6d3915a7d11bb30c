package io.ridgeline.console;

import io.ridgeline.admin.json.ClientJson;
import io.ridgeline.admin.json.JsonFields;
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
import java.util.concurrent.TimeUnit;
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

    private static final int PREVIEW_BYTES = 160;
    private static final int CONTENT_BYTES_MAX = 256 << 10;

    private EventQueries() {}

    /// {@return a page of streams} The one whose whole name was entered comes first, even if a
    /// storage without an index of names would take minutes to reach it.
    static JsonFields streams(RidgelineClient client, Parameters parameters) {
        String prefix = parameters.text("prefix");
        String token = parameters.text("pageToken");
        Optional<StreamPage.Summary> exact =
                prefix.isEmpty() ? Optional.empty() : client.stream(prefix);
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

    /// {@return a page of events, newest first; or the one with the requested id}
    static JsonFields events(RidgelineClient client, Parameters parameters) {
        EventSelection selection = EventSelection.of(parameters);
        if (!parameters.text("id").isBlank()) {
            return page(
                    client.get(parameters.id("id")).map(EventQueries::summary).stream().toList(),
                    null);
        }
        Instant until = parameters.time("until");
        boolean isAll = selection.source().equals(Source.all());
        // A local read also works without a quorum.
        Read read = selection.read(client).local().backward();
        if (isAll && !parameters.text("before").isEmpty()) {
            read.afterOrdinal(parameters.ordinal("before"));
        } else if (isAll && until != null) {
            read.fromTime(until);
        } else if (!isAll && !parameters.text("from").isEmpty()) {
            read.from(parameters.number("from"));
        }
        if (isAll || until == null) {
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
                                    : from(selection, event));
                } else if (isAll
                        || until == null
                        || !event.commitTime().orElse(until).isAfter(until)) {
                    bytesLeft -= event.sizeBytes();
                    found.add(summary(event));
                    // The placeholder of a lost event is not at the place of its ordinal.
                    lastOrdinal =
                            event.type().equals(Condition.GIVEN_UP_TYPE)
                                    ? lastOrdinal
                                    : event.ordinal();
                } else if (System.nanoTime() - startNanos >= PAGE_NANOS) {
                    return page(found, from(selection, event));
                }
            }
        }
        return page(found, null);
    }

    /// {@return the parameters of the page of a stream or partition that begins with an event}
    private static JsonFields from(EventSelection selection, RecordedEvent event) {
        return new JsonFields()
                .put(
                        "from",
                        selection.source() instanceof Source.OneStream
                                ? event.version()
                                : event.sequence());
    }

    /// {@return the event at a sequence, with the beginning of its data and metadata in Base64}
    static JsonFields event(RidgelineClient client, Parameters parameters) {
        long sequence = parameters.number("sequence");
        try (Stream<RecordedEvent> events =
                client
                        .read(Source.partition(parameters.partition()))
                        .from(sequence)
                        .limit(1)
                        .stream()) {
            RecordedEvent event =
                    events.findFirst()
                            .filter(found -> found.sequence() == sequence)
                            .orElseThrow(() ->
                                    new ConsoleError(
                                            ErrorCode.NOT_FOUND,
                                            "there is no such event; search again"));
            return summary(event)
                    .put("partitionKey", event.partitionKey())
                    .put("contentType", event.contentType())
                    .put("schemaId", event.schemaId())
                    .put("data", content(event.data()))
                    .put("metadata", content(event.metadata()));
        }
    }

    /// {@return an event as a row of a list}
    static JsonFields summary(RecordedEvent event) {
        return new JsonFields()
                .put("id", event.id().toString())
                .put("stream", event.stream())
                .put("version", event.version())
                .put("partition", event.partition())
                .put("sequence", event.sequence())
                .put("type", event.type())
                .put("created", event.created().toString())
                .put("ordinal", Long.toString(event.ordinal()))
                .put("committed", event.commitTime().map(Instant::toString).orElse(null))
                .put(
                        "tags",
                        event.tags().stream().map(tag -> tag.key() + "=" + tag.value()).toList())
                .put(
                        "preview",
                        new String(beginning(event.data(), PREVIEW_BYTES), StandardCharsets.UTF_8));
    }

    private static JsonFields content(ByteBuffer bytes) {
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
