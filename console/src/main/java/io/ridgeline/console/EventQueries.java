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
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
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

    /// The time after which a page ends with the partition that is being searched.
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

    /// {@return a page of events, partition by partition, and newest first in each}
    static JsonFields events(RidgelineClient client, Parameters parameters) {
        EventSelection selection = EventSelection.of(parameters);
        List<Source> sources =
                selection.source().equals(Source.all())
                        ? client.partitions().stream().map(Source::partition).toList()
                        : List.of(selection.source());
        int first =
                parameters.text("source").isEmpty()
                        ? 0
                        : (int) Math.min(parameters.number("source"), sources.size());
        List<JsonFields> found = new ArrayList<>();
        long bytesLeft = PAGE_BYTES_MAX;
        long startNanos = System.nanoTime();
        for (int i = first; i < sources.size(); i++) {
            if (i > first && System.nanoTime() - startNanos >= PAGE_NANOS) {
                return page(found, new JsonFields().put("source", i));
            }
            // A local read also works without a quorum. One more event tells where the next page
            // begins.
            Read read =
                    selection
                            .read(client, sources.get(i))
                            .local()
                            .backward()
                            .limit(PAGE_ITEMS - found.size() + 1);
            if (i == first && !parameters.text("from").isEmpty()) {
                read.from(parameters.number("from"));
            }
            try (EventIterator events = read.iterator()) {
                while (events.hasNext()) {
                    RecordedEvent event = events.next();
                    if (found.size() == PAGE_ITEMS || bytesLeft <= 0) {
                        long from =
                                selection.source() instanceof Source.OneStream
                                        ? event.version()
                                        : event.sequence();
                        return page(found, new JsonFields().put("source", i).put("from", from));
                    }
                    bytesLeft -= event.sizeBytes();
                    found.add(summary(event));
                }
            }
        }
        return page(found, null);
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
