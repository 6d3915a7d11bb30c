package io.ridgeline.cli.load;

import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.kurrent.dbclient.KurrentDBPersistentSubscriptionsClient;
import io.kurrent.dbclient.RecordedEvent;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.client.EventData;
import io.ridgeline.input.EventSource;
import io.ridgeline.input.InputEvent;
import io.ridgeline.input.RepeatedLineCounter;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// Reads the events that a KurrentDB server has at the start, without system events and links.
///
/// The stream `$all` still contains deleted and expired events until they are scavenged. They are
/// left out, by asking where each stream begins. It also reads the metadata of streams, and gives
/// at last a line for each stream that has no events left.
public final class KurrentDbSource implements EventSource {
    private static final int CATEGORIES_MAX = 10_000;
    private static final String TOMBSTONE_TYPE = "$streamDeleted";

    private final KurrentDBClient client;
    private final KurrentDbReader reader;
    private final boolean keepsRevisions;

    /// The last revisions of the streams that have no events left; -1 if only a tombstone is known.
    private final SequencedMap<String, Long> emptyStreams = new LinkedHashMap<>();

    private final Set<String> tombstones = new HashSet<>();

    /// The revisions that the last links will have here, by the names of their streams.
    private final Map<String, Long> categories = new TreeMap<>();

    private long events;
    private final RepeatedLineCounter ids = RepeatedLineCounter.withinHeap();
    private long repeatedIds;
    private long metadataWithLimits;
    private long metadataWithAcls;
    private boolean hasFurtherCategories;

    /// @param url a connection string of KurrentDB
    /// @param keepsRevisions whether the import keeps the revisions of deleted events
    public KurrentDbSource(String url, boolean keepsRevisions) throws IOException {
        this.keepsRevisions = keepsRevisions;
        try {
            client = KurrentDBClient.create(KurrentDBConnectionString.parseOrThrow(url));
        } catch (RuntimeException _) {
            // Its message repeats the URL, which may contain a password.
            throw new IOException(
                    "the source is not a URL like kurrentdb://USER:PASSWORD@HOST:2113");
        }
        reader = KurrentDbReader.start(client, event -> isWanted(event, keepsRevisions));
    }

    @Override
    public @Nullable InputEvent next() throws IOException {
        for (KurrentDbReader.Found found = reader.next(); found != null; found = reader.next()) {
            RecordedEvent event = found.event();
            String stream = event.getStreamId();
            long first = found.firstRevision();
            if (event.getEventType().equals(TOMBSTONE_TYPE)) {
                tombstones.add(stream);
                emptyStreams.putIfAbsent(stream, -1L);
            } else if (event.getRevision() >= first) {
                boolean isFirst = ids.countAndAdd(stream, "any id") == 0;
                countLinks(stream, keepsRevisions && isFirst ? event.getRevision() + 1 : 1);
                return toInput(event);
            } else if (keepsRevisions && first == Long.MAX_VALUE && !isMetadata(stream)) {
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
                    KurrentDbReader.await(
                                    KurrentDBPersistentSubscriptionsClient.from(client).listAll())
                            .stream()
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

    private static boolean isWanted(RecordedEvent event, boolean keepsRevisions) {
        String stream = event.getStreamId();
        String type = event.getEventType();
        if (subjectOf(stream).startsWith(ReservedNames.PREFIX)) {
            return false;
        } else if (isMetadata(stream)) {
            // Its $tb would name other events after a renumbering.
            return keepsRevisions && type.equals(ReservedNames.METADATA_TYPE);
        }
        return !type.startsWith(ReservedNames.PREFIX) || type.equals(TOMBSTONE_TYPE);
    }

    @Override
    public String unit() {
        return "event";
    }

    @Override
    public void close() {
        reader.close();
        var _ = client.shutdown();
    }
}
