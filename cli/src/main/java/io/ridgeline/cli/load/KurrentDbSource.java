package io.ridgeline.cli.load;

import io.grpc.Metadata;
import io.grpc.Status;
import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.kurrent.dbclient.KurrentDBPersistentSubscriptionsClient;
import io.kurrent.dbclient.Position;
import io.kurrent.dbclient.ReadAllOptions;
import io.kurrent.dbclient.ReadStreamOptions;
import io.kurrent.dbclient.RecordedEvent;
import io.kurrent.dbclient.ResolvedEvent;
import io.kurrent.dbclient.StreamNotFoundException;
import io.ridgeline.admin.input.EventSource;
import io.ridgeline.admin.input.InputEvent;
import io.ridgeline.admin.input.RepeatedLineCounter;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.EventData;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Reads the events that a KurrentDB server has at the start, without system events and links.
///
/// The stream `$all` still contains deleted and expired events until they are scavenged. They are
/// left out, by asking where each stream begins. A complete import also gets the metadata of
/// streams, and at last a line for each stream that has no events left.
public final class KurrentDbSource implements EventSource {
    private static final int PAGE_EVENTS = 128;
    private static final int CACHED_STREAMS_MAX = 100_000;
    private static final long TIMEOUT_SECONDS = 60;
    private static final Metadata.Key<String> EXCEPTION =
            Metadata.Key.of("exception", Metadata.ASCII_STRING_MARSHALLER);

    private static final int CATEGORIES_MAX = 10_000;
    private static final String TOMBSTONE_TYPE = "$streamDeleted";

    private final KurrentDBClient client;
    private final boolean isComplete;

    /// The last revisions of the streams that have no events left; -1 if only a tombstone is known.
    private final SequencedMap<String, Long> emptyStreams = new LinkedHashMap<>();

    private final Set<String> tombstones = new HashSet<>();

    /// The revisions that the last links will have here, by the names of their streams.
    private final Map<String, Long> categories = new TreeMap<>();

    private final Deque<RecordedEvent> page = new ArrayDeque<>();
    private final Map<String, CompletableFuture<Long>> firstRevisions = new HashMap<>();
    private @Nullable Position end;

    /// The position of the first event of the next page; null at the start.
    private @Nullable Position next;

    private boolean isExhausted;
    private long events;
    private final RepeatedLineCounter ids = RepeatedLineCounter.withinHeap();
    private long repeatedIds;
    private long metadataWithLimits;
    private long metadataWithAcls;
    private boolean hasFurtherCategories;

    /// @param url a connection string of KurrentDB
    /// @param isComplete whether to bring metadata, tombstones and the revisions of deleted events
    public KurrentDbSource(String url, boolean isComplete) throws IOException {
        this.isComplete = isComplete;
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
                continue;
            }
            String stream = event.getStreamId();
            long first = await(firstRevision(stream));
            if (event.getEventType().equals(TOMBSTONE_TYPE)) {
                tombstones.add(stream);
                emptyStreams.putIfAbsent(stream, -1L);
            } else if (event.getRevision() >= first) {
                if (isComplete) {
                    countLinks(
                            stream,
                            ids.countAndAdd(stream, "any id") == 0 ? event.getRevision() + 1 : 1);
                }
                return toInput(event);
            } else if (isComplete && first == Long.MAX_VALUE && !isMetadata(stream)) {
                emptyStreams.put(stream, event.getRevision());
            }
        }
        return emptyStreams.isEmpty() ? null : toEnd(emptyStreams.pollFirstEntry());
    }

    private InputEvent toEnd(Map.Entry<String, Long> empty) {
        String stream = empty.getKey();
        countLinks(stream, empty.getValue() + 1);
        String type = tombstones.contains(stream) ? InputEvent.TOMBSTONE : InputEvent.TRIMMED;
        return new InputEvent(
                ++events, stream, stream, EventData.json(type, "{}"), empty.getValue());
    }

    private static boolean isMetadata(String stream) {
        return stream.startsWith(ReservedNames.METADATA_PREFIX);
    }

    private static String subjectOf(String stream) {
        return isMetadata(stream)
                ? stream.substring(ReservedNames.METADATA_PREFIX.length())
                : stream;
    }

    /// The deleted events whose revisions are kept have links, too.
    private void countLinks(String stream, long links) {
        int hyphen = stream.indexOf('-');
        if (hyphen > 0 && links > 0 && !isMetadata(stream)) {
            String name = "$ce-" + stream.substring(0, hyphen);
            if (categories.size() < CATEGORIES_MAX || categories.containsKey(name)) {
                categories.put(name, categories.getOrDefault(name, -1L) + links);
            } else {
                hasFurtherCategories = true;
            }
        }
    }

    /// {@return where subscribers continue, once all events were read}
    ///
    /// @param position that of the newest event in Ridgeline; null if there is none
    KurrentDbSubscribers subscribers(@Nullable Long position) {
        List<String> persistent;
        try {
            persistent =
                    await(KurrentDBPersistentSubscriptionsClient.from(client).listAll()).stream()
                            .map(each -> each.getEventSource() + "::" + each.getGroupName())
                            .sorted()
                            .toList();
        } catch (IOException _) {
            persistent = null;
        }
        return new KurrentDbSubscribers(position, categories, persistent);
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
        if (isMetadata(stream)) {
            String metadata = new String(source.getEventData(), StandardCharsets.UTF_8);
            metadataWithLimits += metadata.contains("\"$max") ? 1 : 0;
            metadataWithAcls += metadata.contains("\"$acl\"") ? 1 : 0;
        }
        return new InputEvent(++events, subjectOf(stream), stream, event, source.getRevision());
    }

    @Override
    public List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (repeatedIds > 0) {
            warnings.add(
                    "%,d events repeat an id of their stream; they have a new one, and the original in the tag kurrentdb-id"
                            .formatted(repeatedIds));
        }
        if (metadataWithLimits > 0) {
            warnings.add(
                    "the metadata of %,d streams has $maxAge or $maxCount, which delete nothing here until you enforce them; see docs/operating/retention.md"
                            .formatted(metadataWithLimits));
        }
        if (metadataWithAcls > 0) {
            warnings.add(
                    "the metadata of %,d streams has an $acl, which protects nothing here, and which a later change of that metadata must leave out; limit users with 'ridgeline user'"
                            .formatted(metadataWithAcls));
        }
        if (hasFurtherCategories) {
            warnings.add(
                    "only the first %,d categories are counted; for another one, read the last link of its stream"
                            .formatted(CATEGORIES_MAX));
        }
        return warnings;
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
            if (event.getPosition().compareTo(end) <= 0 && isWanted(event)) {
                page.add(event);
                // The lookups of a page run at the same time.
                var _ = firstRevision(event.getStreamId());
            }
        }
    }

    private boolean isWanted(RecordedEvent event) {
        String stream = event.getStreamId();
        String type = event.getEventType();
        if (subjectOf(stream).startsWith(ReservedNames.PREFIX)) {
            return false;
        } else if (isMetadata(stream)) {
            return isComplete && type.equals(ReservedNames.METADATA_TYPE);
        }
        return !type.startsWith(ReservedNames.PREFIX)
                || (isComplete && type.equals(TOMBSTONE_TYPE));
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
