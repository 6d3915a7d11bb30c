package io.ridgeline.runtime.read;

import io.ridgeline.api.v1.Filter;
import io.ridgeline.runtime.access.StreamPrefixes;
import io.ridgeline.runtime.wire.QueryParser;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.Tag;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// The filter of a read or subscription. An event matches if it satisfies all criteria that are
/// set.
final class EventFilter {
    private final List<String> streamPrefixes;
    private final Set<String> types;
    private final Set<Tag> tags;
    private final Query query;
    private final long createdFromMicros;

    private EventFilter(Filter filter) {
        streamPrefixes = List.copyOf(filter.getStreamPrefixesList());
        query = QueryParser.parse(filter);
        createdFromMicros =
                filter.hasCreatedFromMicros() ? filter.getCreatedFromMicros() : Long.MIN_VALUE;
        types = new TreeSet<>(filter.getTypesList());
        tags =
                filter.getTagsList().stream()
                        .map(tag -> new Tag(tag.getKey(), tag.getValue()))
                        .collect(java.util.stream.Collectors.toUnmodifiableSet());
    }

    static EventFilter of(Filter filter) {
        return new EventFilter(filter);
    }

    boolean matches(Events event) {
        return StreamPrefixes.match(streamPrefixes, event)
                && event.createdMicros() >= createdFromMicros
                && query.matches(event)
                && (types.isEmpty() || types.contains(event.type()))
                && (tags.isEmpty()
                        || (event.tagCount() >= tags.size() && event.tags().containsAll(tags)));
    }
}
