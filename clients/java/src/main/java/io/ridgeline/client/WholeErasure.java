package io.ridgeline.client;

import io.ridgeline.api.forms.ErasedVersions;
import io.ridgeline.api.forms.ReservedNames;
import java.util.stream.Stream;

/// Tells a stream that was wholly erased and then continued from one that has only lost its first
/// events. Both begin with placeholders, but only in the former do the notices precede the rest.
final class WholeErasure {
    private WholeErasure() {}

    /// {@return the version after the last whole erasure of a placeholder's stream; 0 if there is
    /// none} Blocks.
    static long endOf(EventCalls client, RecordedEvent placeholder) {
        String key = placeholder.partitionKey();
        long first = -1;
        long end = 0;
        try (EventIterator events =
                client.read(Source.stream(placeholder.stream(), key)).iterator()) {
            while (events.hasNext()) {
                RecordedEvent event = events.next();
                first = first < 0 ? event.version() : first;
                if (!event.isErased()) {
                    return noticedBefore(client, event).nextIntact(first) >= end ? end : 0;
                }
                end = event.version() + 1;
            }
        }
        return end;
    }

    private static ErasedVersions noticedBefore(EventCalls client, RecordedEvent event) {
        ErasedVersions versions = new ErasedVersions();
        Source notices =
                Source.stream(ReservedNames.NOTICE_PREFIX + event.stream(), event.partitionKey());
        try (Stream<RecordedEvent> all = client.read(notices).includingNotices().stream()) {
            all.filter(notice -> notice.ordinal() < event.ordinal())
                    .forEach(notice -> versions.addAll(ErasedVersions.parse(notice.dataText())));
        }
        return versions;
    }
}
