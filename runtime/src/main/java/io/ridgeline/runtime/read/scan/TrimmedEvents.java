package io.ridgeline.runtime.read.scan;

import io.ridgeline.api.forms.ReservedNames;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.engine.request.SystemNames;
import io.ridgeline.runtime.read.cursor.EventFilter;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.wire.StoredEvent;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Transaction;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Recognizes the trimmed events of a filter, for readers that must not miss any (G19). Their scan
/// needs [EventFilter#withTrimmed]. Immutable.
public final class TrimmedEvents {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0).asReadOnlyBuffer();

    private final EventFilter filter;
    private final EventFilter deleted;

    public TrimmedEvents(EventFilter filter) {
        this.filter = filter;
        deleted = filter.withTrimmed();
    }

    /// Checks that a filter needs only the facts that remain of a trimmed event.
    ///
    /// @param field the field of the request that needs this
    /// @throws RefusedException if it needs more
    public static void requireKnownAfterTrims(String field, Filter filter) {
        if (filter.getTagsCount() > 0 || filter.hasQuery() || !filter.getTypePattern().isEmpty()) {
            throw RefusedException.invalid(
                    field, "does not work with a filter that has tags, a query or a type pattern");
        }
    }

    /// {@return whether this is the placeholder of a trimmed event that the filter selects} Erased
    /// and skipped events have placeholders, too, but their content was hidden on purpose.
    ///
    /// @param lanes those of the scan that has read it
    public boolean contains(StoredEvent event, List<ScanLane> lanes) {
        Events content = event.content();
        return content.type().equals(HiddenEvents.PLACEHOLDER_TYPE)
                && content.metadataLength() == 0
                && wasClientEvent(content)
                && deleted.matches(content)
                && !isSkipped(event, lanes);
    }

    private static boolean wasClientEvent(Events placeholder) {
        return SystemNames.isClientStream(placeholder.stream())
                && !SystemNames.isSystemEvent(HiddenEvents.originalType(placeholder));
    }

    private static boolean isSkipped(StoredEvent event, List<ScanLane> lanes) {
        return lanes.stream()
                .map(ScanLane::partition)
                .filter(partition -> partition.id().equals(event.partition()))
                .anyMatch(partition ->
                        partition.published().skipped().get(event.content().sequence()) != null);
    }

    /// {@return the form in which a subscriber gets an event of its scan; null to leave it out}
    public @Nullable StoredEvent forSubscriber(StoredEvent event, List<ScanLane> lanes) {
        if (contains(event, lanes)) {
            return asTrimmed(event);
        }
        Events content = event.content();
        // The scan also has the placeholders of the trimmed records that no subscriber gets.
        boolean isOfSystem =
                content.type().equals(HiddenEvents.PLACEHOLDER_TYPE) && !wasClientEvent(content);
        return !isOfSystem && filter.matches(content) ? event : null;
    }

    private static StoredEvent asTrimmed(StoredEvent event) {
        Events content = event.content();
        Transaction trimmed =
                Transaction.of(
                        event.transaction().partitionKey(),
                        List.of(
                                new NewEvent(
                                        content.id(),
                                        content.stream(),
                                        ReservedNames.TRIMMED_TYPE,
                                        "",
                                        content.createdMicros(),
                                        0,
                                        List.of(),
                                        NOTHING,
                                        NOTHING)));
        trimmed.assign(content.sequence(), new long[] {content.version()});
        long commitTime = event.transaction().commitTime();
        Transaction timed = commitTime == 0 ? trimmed : trimmed.committedAt(commitTime);
        return new StoredEvent(
                event.partition(),
                event.history(),
                timed,
                StoredEvent.contentAt(timed, 0),
                event.isAfterGap());
    }
}
