package io.ridgeline.cli.load;

import io.grpc.Metadata;
import io.grpc.Status;
import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.kurrent.dbclient.Position;
import io.kurrent.dbclient.ReadAllOptions;
import io.kurrent.dbclient.ReadStreamOptions;
import io.kurrent.dbclient.RecordedEvent;
import io.kurrent.dbclient.ResolvedEvent;
import io.kurrent.dbclient.StreamNotFoundException;
import io.ridgeline.admin.input.EventSource;
import io.ridgeline.admin.input.InputEvent;
import io.ridgeline.admin.input.RepeatedLineCounter;
import io.ridgeline.client.EventData;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reads the events that a KurrentDB server has at the start, without system events and links.
///
/// The stream `$all` still contains deleted and expired events until they are scavenged. They are
/// left out, by asking where each stream begins.
public final class KurrentDbSource implements EventSource {
    private static final int PAGE_EVENTS = 128;
    private static final int CACHED_STREAMS_MAX = 100_000;
    private static final long TIMEOUT_SECONDS = 60;
    private static final Metadata.Key<String> EXCEPTION =
            Metadata.Key.of("exception", Metadata.ASCII_STRING_MARSHALLER);

    private final KurrentDBClient client;
    private final Deque<RecordedEvent> page = new ArrayDeque<>();
    private final Map<String, CompletableFuture<Long>> firstRevisions = new HashMap<>();
    private @Nullable Position end;

    /// The position of the first event of the next page; null at the start.
    private @Nullable Position next;

    private boolean isExhausted;
    private long events;
    private final RepeatedLineCounter ids = RepeatedLineCounter.withinHeap();
    private long repeatedIds;

    /// @param url a connection string of KurrentDB
    public KurrentDbSource(String url) throws IOException {
        try {
            client = KurrentDBClient.create(KurrentDBConnectionString.parseOrThrow(url));
        } catch (RuntimeException _) {
            // Its message repeats the URL, which may contain a password.
            throw new IOException(
                    "the source is not a URL like kurrentdb://USER:PASSWORD@HOST:2113");
        }
    }

    @Override
    public @Nullable InputEvent next() throws IOException {
        while (!page.isEmpty() || !isExhausted) {
            RecordedEvent event = page.poll();
            if (event == null) {
                readPage();
            } else if (event.getRevision() >= await(firstRevision(event.getStreamId()))) {
                return toInput(event);
            }
        }
        return null;
    }

    /// KurrentDB drops a repeated id only in quick succession, so a stream can have one twice.
    /// Ridgeline cannot, so later events get an id from their revision, and keep theirs in a tag.
    private InputEvent toInput(RecordedEvent source) {
        String stream = source.getStreamId();
        String id = source.getEventId().toString();
        EventData event =
                EventData.of(
                                source.getEventType(),
                                InputEvent.storedContentType(source.getContentType()),
                                source.getEventData())
                        .withId(source.getEventId())
                        .withMetadata(source.getUserMetadata())
                        .withCreated(source.getCreated());
        if (ids.countAndAdd(stream, id) > 0) {
            repeatedIds++;
            event =
                    event.withId(
                                    UUID.nameUUIDFromBytes(
                                            (id + " " + source.getRevision())
                                                    .getBytes(StandardCharsets.UTF_8)))
                            .withTag("kurrentdb-id", id);
        }
        return new InputEvent(++events, stream, stream, event, source.getRevision());
    }

    @Override
    public List<String> warnings() {
        return repeatedIds == 0
                ? List.of()
                : List.of(
                        "%,d events repeat an id of their stream; they have a new one, and the original in the tag kurrentdb-id"
                                .formatted(repeatedIds));
    }

    private void readPage() throws IOException {
        if (end == null) {
            List<RecordedEvent> last = read(ReadAllOptions.get().backwards().fromEnd().maxCount(1));
            isExhausted = last.isEmpty();
            end = isExhausted ? null : last.getFirst().getPosition();
            return;
        }
        if (firstRevisions.size() > CACHED_STREAMS_MAX) {
            firstRevisions.clear();
        }
        ReadAllOptions options = ReadAllOptions.get().maxCount(PAGE_EVENTS + 1);
        List<RecordedEvent> found =
                read(next == null ? options.fromStart() : options.fromPosition(next));
        next = found.size() > PAGE_EVENTS ? found.getLast().getPosition() : null;
        isExhausted = next == null || next.compareTo(end) > 0;
        for (RecordedEvent event : found.subList(0, Math.min(PAGE_EVENTS, found.size()))) {
            if (event.getPosition().compareTo(end) <= 0
                    && !event.getStreamId().startsWith("$")
                    && !event.getEventType().startsWith("$")) {
                page.add(event);
                // The lookups of a page run at the same time.
                var _ = firstRevision(event.getStreamId());
            }
        }
    }

    private List<RecordedEvent> read(ReadAllOptions options) throws IOException {
        return await(client.readAll(options)).getEvents().stream()
                .map(ResolvedEvent::getOriginalEvent)
                .toList();
    }

    /// {@return the revision of the first event that readers of a stream see; the highest number if
    /// there is none}
    private CompletableFuture<Long> firstRevision(String stream) {
        return firstRevisions.computeIfAbsent(
                stream,
                _ ->
                        client.readStream(stream, ReadStreamOptions.get().fromStart().maxCount(1))
                                .handle((found, failure) -> {
                                    if (failure != null && !isDeleted(failure)) {
                                        throw new CompletionException(failure);
                                    }
                                    return failure != null || found.getEvents().isEmpty()
                                            ? Long.MAX_VALUE
                                            : found.getEvents()
                                                    .getFirst()
                                                    .getOriginalEvent()
                                                    .getRevision();
                                }));
    }

    private static boolean isDeleted(Throwable failure) {
        Metadata trailers = Status.trailersFromThrowable(failure);
        return failure instanceof StreamNotFoundException
                || (trailers != null && "stream-deleted".equals(trailers.get(EXCEPTION)));
    }

    private static <T> T await(CompletableFuture<T> result) throws IOException {
        try {
            return result.orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS).join();
        } catch (CompletionException e) {
            throw new IOException(
                    "cannot read from KurrentDB; check its address, the option tls, and that the user may read $all: "
                            + Objects.requireNonNullElse(
                                    Objects.requireNonNullElse(e.getCause(), e).getMessage(),
                                    "no answer in time"),
                    e);
        }
    }

    @Override
    public String unit() {
        return "event";
    }

    @Override
    public void close() {
        var _ = client.shutdown();
    }
}
