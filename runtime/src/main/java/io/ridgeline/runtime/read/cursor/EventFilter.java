package io.ridgeline.runtime.read.cursor;

import io.ridgeline.api.forms.Prefixes;
import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.runtime.access.NoticeStreams;
import io.ridgeline.runtime.wire.QueryParser;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.storage.Selection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The filter of a read or subscription. An event matches if it satisfies all criteria that are
/// set.
public final class EventFilter {
    private static final int SHARED_TERMS_MAX = 256;

    /// The objects for one prefix, type or tag, in the request and here.
    private static final int TERM_BYTES = 128;

    /// Most reads have no filter.
    private static final EventFilter NONE = new EventFilter(Filter.getDefaultInstance());

    private final Filter given;
    private final List<String> streamPrefixes;
    private final Set<String> types;
    private final Set<Tag> tags;
    private final Query query;
    private final long createdFromMicros;
    private final boolean wantsNotices;
    private final boolean wantsDeleted;
    private final long heldSince;
    private final @Nullable Predicate<String> streamPattern;
    private final @Nullable Predicate<String> typePattern;

    private EventFilter(Filter filter) {
        wantsDeleted = false;
        heldSince = Long.MAX_VALUE;
        given = filter;
        streamPrefixes = List.copyOf(filter.getStreamPrefixesList());
        query = QueryParser.parse(filter);
        wantsNotices = filter.getErasureNotices();
        streamPattern = pattern("filter.stream_pattern", filter.getStreamPattern());
        typePattern = pattern("filter.type_pattern", filter.getTypePattern());
        createdFromMicros =
                filter.hasCreatedFromMicros() ? filter.getCreatedFromMicros() : Long.MIN_VALUE;
        types = new TreeSet<>(filter.getTypesList());
        tags =
                filter.getTagsList().stream()
                        .map(tag -> new Tag(tag.getKey(), tag.getValue()))
                        .collect(java.util.stream.Collectors.toUnmodifiableSet());
    }

    private EventFilter(EventFilter compiled, boolean wantsDeleted, long heldSince) {
        this.heldSince = heldSince;
        this.wantsDeleted = wantsDeleted;
        given = compiled.given;
        streamPrefixes = compiled.streamPrefixes;
        query = compiled.query;
        wantsNotices = compiled.wantsNotices;
        streamPattern = compiled.streamPattern;
        typePattern = compiled.typePattern;
        createdFromMicros = compiled.createdFromMicros;
        types = compiled.types;
        tags = compiled.tags;
    }

    private static @Nullable Predicate<String> pattern(String field, String source) {
        return source.isEmpty() ? null : NamePattern.compile(field, source);
    }

    public static EventFilter of(Filter filter) {
        return filter.getSerializedSize() == 0 ? NONE : new EventFilter(filter);
    }

    /// {@return a filter that also matches the placeholders of deleted events, by their stream and
    /// original type} Only a scan of several partitions delivers those of trimmed events.
    public EventFilter withDeleted() {
        return new EventFilter(this, true, heldSince);
    }

    /// {@return a filter like [#withDeleted] that also matches the gaps of imported streams} Their
    /// events may have had any type.
    public EventFilter withTrimmed() {
        Filter.Builder widened = given.toBuilder();
        if (!types.isEmpty()) {
            widened.addTypes(ReservedNames.TRIMMED_BEFORE_IMPORT_TYPE);
        }
        return new EventFilter(of(widened.build()), true, heldSince);
    }

    /// {@return a filter for a consumer group, which also gets the events that later trims hold}
    /// Only a scan of several partitions delivers those.
    ///
    /// @param createdOrdinal the time at which the group was created
    public EventFilter withHeldSince(long createdOrdinal) {
        return new EventFilter(this, wantsDeleted, createdOrdinal);
    }

    /// {@return the argument of [#withHeldSince]; `Long.MAX_VALUE` for any other reader}
    long heldSince() {
        return heldSince;
    }

    boolean wantsDeleted() {
        return wantsDeleted;
    }

    /// {@return an estimate of the heap that it holds, which errs on the high side}
    public long heapBytes() {
        long terms = streamPrefixes.size() + given.getTypesCount() + 2L * given.getTagsCount();
        for (Query.Item item : query.items()) {
            terms += item.types().size() + 2L * item.tags().size();
        }
        return terms * TERM_BYTES
                + 2L * given.getSerializedSize()
                + NamePattern.heapBytes(given.getStreamPattern())
                + NamePattern.heapBytes(given.getTypePattern());
    }

    /// {@return a selection of at least the stored events that match; null if it would be all}
    @Nullable Selection selection() {
        List<String> indexed =
                streamPrefixes.stream().anyMatch(Prefixes::hasAnyTenant)
                        ? List.of()
                        : streamPrefixes;
        if (indexed.isEmpty() && types.isEmpty() && tags.isEmpty() && query.equals(Query.ALL)) {
            return null;
        }
        // Each item of the query repeats these lists, so long ones are left to the check of events.
        List<String> commonTypes =
                types.size() <= SHARED_TERMS_MAX ? List.copyOf(types) : List.of();
        List<Tag> commonTags = tags.stream().sorted().limit(SHARED_TERMS_MAX).toList();
        List<Query.Item> items =
                query.items().stream()
                        .map(item ->
                                new Query.Item(
                                        item.types().isEmpty() ? commonTypes : item.types(),
                                        Stream.concat(item.tags().stream(), commonTags.stream())
                                                .toList()))
                        .toList();
        if (!wantsNotices) {
            return new Selection(indexed, new Query(items));
        }
        Query.Item notices = new Query.Item(List.of(NoticeStreams.TYPE), List.of());
        return new Selection(
                Stream.concat(indexed.stream(), indexed.stream().map(NoticeStreams::of)).toList(),
                new Query(Stream.concat(items.stream(), Stream.of(notices)).toList()));
    }

    /// {@return whether the filter asks for a type by its name}
    boolean namesType(String type) {
        return types.contains(type);
    }

    /// {@return whether an event is the notice of an erasure, and the filter does not ask for
    /// those}
    public boolean hides(Events event) {
        return !wantsNotices && NoticeStreams.contains(event.stream());
    }

    /// {@return whether the filter asks for the streams of a process, rather than happening to
    /// select them}
    public boolean asksFor(String process) {
        String folder = process + "/";
        boolean namesContent = !types.isEmpty() || !tags.isEmpty() || !query.equals(Query.ALL);
        return given.getProcessStreams()
                || given.getStreamPattern().contains(folder)
                || (streamPrefixes.isEmpty()
                        ? namesContent
                        : streamPrefixes.stream().anyMatch(prefix -> prefix.startsWith(folder)));
    }

    private boolean hasPrefix(String stream) {
        for (String prefix : streamPrefixes) {
            if (Prefixes.indexAfter(prefix, stream) >= 0) {
                return true;
            }
        }
        return streamPrefixes.isEmpty();
    }

    /// {@return whether an event satisfies all criteria}
    public boolean matches(Events event) {
        if (wantsNotices && NoticeStreams.contains(event.stream())) {
            String subject = NoticeStreams.subjectOf(event.stream());
            return hasPrefix(subject) && (streamPattern == null || streamPattern.test(subject));
        }
        return (streamPrefixes.isEmpty() || hasPrefix(event.stream()))
                && event.createdMicros() >= createdFromMicros
                && query.matches(event)
                && (streamPattern == null || streamPattern.test(event.stream()))
                && (typePattern == null || typePattern.test(event.type()))
                && (types.isEmpty()
                        || types.contains(
                                wantsDeleted ? HiddenEvents.originalType(event) : event.type()))
                && (tags.isEmpty()
                        || (event.tagCount() >= tags.size() && event.tags().containsAll(tags)));
    }
}
