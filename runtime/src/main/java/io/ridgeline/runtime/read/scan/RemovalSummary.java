package io.ridgeline.runtime.read.scan;

import io.ridgeline.api.forms.ErasedVersions;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.api.v1.RemovedEvent;
import io.ridgeline.api.v1.RemovedEvent.Cause;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.engine.state.SkippedEvent;
import io.ridgeline.runtime.access.CallAccess;
import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.runtime.read.position.KeyPartitions;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.Entry;
import io.ridgeline.spi.storage.Search;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/// The types and tags of the trimmed, erased and skipped events of one partition key, as far as
/// they are known. It follows the key's trims and notices, and reads each removed event once. The
/// events of a wholly erased stream do not count (decision 60). Thread-safe.
final class RemovalSummary {
    private static final int PAGE_BYTES = 64 << 10;

    /// Further events count as if they had lost their tags, which limits the memory.
    private static final int TAGGED_MAX = 50_000;

    private static final Query RECORDS =
            new Query(List.of(new Query.Item(List.of(NoticeStreams.TYPE, Trim.TYPE), List.of())));

    /// Removed versions that are still to be read.
    private record Unread(String stream, Cause cause, long first, long last) {}

    /// Removed events that no query can tell apart.
    ///
    /// @param tagHashes null if the tags are lost. Hashes keep no content that may be erased later
    private record Removed(
            String stream, Cause cause, String type, @Nullable List<Integer> tagHashes) {
        boolean mayMatch(Query.Item item) {
            return (item.types().isEmpty()
                            || item.types().contains(type)
                            || type.equals(ReservedNames.TRIMMED_BEFORE_IMPORT_TYPE))
                    && (tagHashes == null
                            || item.tags().stream()
                                    .map(Tag::hashCode)
                                    .allMatch(tagHashes::contains));
        }
    }

    private final String key;
    private final Map<PartitionId, Long> searchedSequences = new HashMap<>();
    private final Set<UUID> skipped = new HashSet<>();
    private final Map<String, Long> trimmedEnds = new HashMap<>();
    private final Map<String, ErasedVersions> erased = new HashMap<>();

    /// For each stream, the version after its last whole erasure.
    private final Map<String, Long> erasedEnds = new HashMap<>();

    /// Joins the trims of each stream, of which there can be one for each event.
    private final Map<String, Long> firstUnreadTrimmed = new LinkedHashMap<>();

    private final Deque<Unread> unread = new ArrayDeque<>();
    private final Map<Removed, Long> lastVersions = new LinkedHashMap<>();
    private long ownerIndex;
    private volatile int entries = 1;

    RemovalSummary(String key) {
        this.key = key;
    }

    /// {@return a measure of its memory}
    int entries() {
        return entries;
    }

    /// Reads about a page. May block on the disk.
    ///
    /// @param end the summary must include the removals up to it
    /// @return for each cause, a removed event that may match; no list if it needs another step
    synchronized Optional<List<RemovedEvent>> step(
            KeyPartitions ofKey, ReadIndex.UpTo end, Query query, CallAccess access) {
        ownerIndex = Math.max(ownerIndex, end.index());
        boolean hasAllRecords = ofKey.all().stream().allMatch(it -> readRecords(ofKey, it, end));
        if (hasAllRecords) {
            firstUnreadTrimmed.forEach((stream, first) ->
                    add(stream, Cause.TRIMMED, first, trimmedEnds.getOrDefault(stream, 0L) - 1));
            firstUnreadTrimmed.clear();
            if (!unread.isEmpty()) {
                readRemoved(ofKey);
            }
        }
        entries = 1 + trimmedEnds.size() + erased.size() + unread.size() + lastVersions.size();
        if (!hasAllRecords || !unread.isEmpty()) {
            return Optional.empty();
        }
        Map<Cause, RemovedEvent> found = new EnumMap<>(Cause.class);
        lastVersions.forEach((removed, version) -> {
            if (!found.containsKey(removed.cause())
                    && query.items().stream().anyMatch(removed::mayMatch)
                    && access.canSee(removed.stream())) {
                found.put(
                        removed.cause(),
                        RemovedEvent.newBuilder()
                                .setCause(removed.cause())
                                .setStream(removed.stream())
                                .setVersion(version)
                                .build());
            }
        });
        return Optional.of(List.copyOf(found.values()));
    }

    /// {@return whether it has read all trims and notices of the key in a partition}
    private boolean readRecords(KeyPartitions ofKey, Partition partition, ReadIndex.UpTo end) {
        for (SkippedEvent event : partition.published().skipped().all()) {
            // A skip can be newer than the part of the log that is read.
            if (event.stream().partitionKey().equals(key)
                    && (event.sequence() <= end.lastSequence() || !partition.equals(ofKey.owner()))
                    && skipped.add(event.id())) {
                add(event.stream().stream(), Cause.SKIPPED, event.version(), event.version());
            }
        }
        long searched = searchedSequences.getOrDefault(partition.id(), -1L);
        Search.Page page =
                ofKey.logOf(partition, ownerIndex)
                        .search(new Search(key, RECORDS, searched), PAGE_BYTES);
        for (Entry entry : page.candidates()) {
            Transaction record = entry.transaction();
            if (record.partitionKey().equals(key) && record.lastSequence() > searched) {
                onRecord(record, ofKey);
                searchedSequences.put(partition.id(), record.lastSequence());
            }
        }
        if (!page.isLast()) {
            searchedSequences.put(partition.id(), page.lastSequence());
        } else if (partition.equals(ofKey.owner())) {
            searchedSequences.merge(partition.id(), end.lastSequence(), Math::max);
        }
        return page.isLast();
    }

    private void onRecord(Transaction record, KeyPartitions ofKey) {
        if (record.isTrim()) {
            String stream = Trim.of(record).stream().stream();
            long before = trimmedEnds.getOrDefault(stream, 0L);
            long after = Trim.firstVersion(record);
            if (after > before && !SystemNames.isReserved(stream)) {
                trimmedEnds.put(stream, after);
                firstUnreadTrimmed.putIfAbsent(stream, before);
            }
            return;
        }
        for (Events event = record.events(); event.next(); ) {
            if (NoticeStreams.contains(event.stream())) {
                onNotice(event, record.commitTime(), ofKey);
            }
        }
    }

    private void onNotice(Events notice, long commitTime, KeyPartitions ofKey) {
        String stream = NoticeStreams.subjectOf(notice.stream());
        List<ErasedVersions.Range> ranges =
                ErasedVersions.parse(StandardCharsets.UTF_8.decode(notice.data()).toString());
        ErasedVersions versions = erased.computeIfAbsent(stream, _ -> new ErasedVersions());
        versions.addAll(ranges);
        long intact = versions.nextIntact(0);
        if (ofKey.transactionFrom(new StreamKey(key, stream), intact, ownerIndex)
                .filter(next -> next.nextVersion(placeOf(stream, next)) > intact)
                .filter(next -> next.commitTime() < commitTime)
                .isPresent()) {
            ranges.forEach(range -> add(stream, Cause.ERASED, range.first(), range.last()));
        } else {
            erasedEnds.put(stream, intact);
            lastVersions
                    .entrySet()
                    .removeIf(it -> it.getKey().stream().equals(stream) && it.getValue() < intact);
        }
    }

    private int placeOf(String stream, Transaction transaction) {
        return transaction.streams().indexOf(new StreamKey(key, stream));
    }

    private void add(String stream, Cause cause, long first, long last) {
        if (!SystemNames.isReserved(stream)) {
            unread.add(new Unread(stream, cause, first, last));
        }
    }

    private void readRemoved(KeyPartitions ofKey) {
        Unread range = unread.element();
        String stream = range.stream();
        long first = Math.max(range.first(), erasedEnds.getOrDefault(stream, 0L));
        List<Entry> page = List.of();
        for (Partition partition : ofKey.all()) {
            if (page.isEmpty() && first <= range.last()) {
                page =
                        ofKey.logOf(partition, ownerIndex).stream(
                                new StreamKey(key, stream),
                                first,
                                Direction.FORWARD,
                                first == range.last() ? 1 : PAGE_BYTES);
            }
        }
        long next = first;
        for (Entry entry : page) {
            for (Events event = entry.transaction().events(); event.next(); ) {
                if (event.stream().equals(stream) && event.version() >= first) {
                    next = event.version() + 1;
                    if (event.version() <= range.last()) {
                        note(event, range.cause());
                    }
                }
            }
        }
        unread.remove();
        if (next > first && next <= range.last()) {
            unread.addFirst(new Unread(stream, range.cause(), next, range.last()));
        }
    }

    private void note(Events event, Cause cause) {
        boolean isGap = event.type().equals(ReservedNames.TRIMMED_BEFORE_IMPORT_TYPE);
        if (SystemNames.isSystemEvent(event.type()) && !isGap) {
            return;
        }
        boolean hasTags =
                !(isGap || cause == Cause.ERASED || event.isErased() || event.isPurged())
                        && lastVersions.size() < TAGGED_MAX;
        lastVersions.merge(
                new Removed(
                        event.stream(),
                        cause,
                        event.type(),
                        hasTags ? event.tags().stream().map(Tag::hashCode).toList() : null),
                event.version(),
                Math::max);
    }
}
