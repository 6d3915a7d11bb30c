package io.ridgeline.console;

import io.ridgeline.admin.json.JsonFields;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.spi.storage.Condition;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// One step of a search that no index answers. The page requests step after step, so a scan ends as
/// soon as the page stops asking, and the node keeps nothing in between.
///
/// The limits are checked between events. A node that filters the read sends none until the next
/// match, so the step applies those criteria itself that have no index. Only a user's limit to some
/// streams stays with the node; [Disconnects] ends such a wait.
///
/// The answer has the `items` that were found, the number of events `scanned`, the time that it has
/// `reached`, and `next` with the parameters of the next step, unless the events are at their end.
final class ScanStep {
    /// The usual number of items that ends a step.
    static final int ITEMS = 50;

    private static final int EVENTS_MAX = 10_000;
    private static final long BYTES_MAX = 32 << 20;
    private static final long NANOS_MAX = TimeUnit.SECONDS.toNanos(1);

    private ScanStep() {}

    /// Scans the events of a selection, newest first.
    ///
    /// @param match yields the item for an event that is wanted
    static JsonFields backward(
            RidgelineClient client,
            EventSelection selection,
            Parameters parameters,
            int itemsMax,
            Function<RecordedEvent, Optional<JsonFields>> match) {
        Predicate<RecordedEvent> criteria = EventCriteria.of(parameters);
        return run(
                selection.indexed().newestFirst(client, parameters),
                selection.source(),
                "before",
                itemsMax,
                event -> criteria.test(event) ? match.apply(event) : Optional.empty());
    }

    /// Scans all events, in the cluster order.
    ///
    /// @param match yields the item for an event that is wanted
    static JsonFields forward(Read read, Function<RecordedEvent, Optional<JsonFields>> match) {
        return run(read, Source.all(), "after", ITEMS, match);
    }

    private static JsonFields run(
            Read read,
            Source source,
            String ordinalParameter,
            int itemsMax,
            Function<RecordedEvent, Optional<JsonFields>> match) {
        List<JsonFields> items = new ArrayList<>();
        int scanned = 0;
        long bytes = 0;
        long startNanos = 0;
        RecordedEvent last = null;
        JsonFields next = null;
        try (EventIterator events = read.iterator()) {
            while (next == null && events.hasNext()) {
                RecordedEvent event = events.next();
                if (last == null) {
                    // On a busy node, opening the read could use up the time of every step.
                    startNanos = System.nanoTime();
                }
                if (last != null
                        && (items.size() >= itemsMax
                                || scanned >= EVENTS_MAX
                                || bytes >= BYTES_MAX
                                || System.nanoTime() - startNanos >= NANOS_MAX)) {
                    // A text, since JavaScript would round the number.
                    next =
                            source.equals(Source.all())
                                    ? new JsonFields()
                                            .put(ordinalParameter, Long.toString(last.ordinal()))
                                    : EventSelection.from(source, event);
                } else if (!event.type().equals(Condition.GIVEN_UP_TYPE)) {
                    // The placeholder of a lost event has no content, and is not at the place of
                    // its ordinal.
                    match.apply(event).ifPresent(items::add);
                    scanned++;
                    bytes += event.sizeBytes();
                    last = event;
                }
            }
        }
        return new JsonFields()
                .put("items", items)
                .put("scanned", scanned)
                .put("reached", timeOf(last))
                .put("next", next);
    }

    private static @Nullable Instant timeOf(@Nullable RecordedEvent event) {
        return event == null ? null : event.commitTime().orElse(null);
    }
}
