package io.ridgeline.client;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Optional;
import java.util.Queue;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/// An iterator over the events of a stream that fails if any are missing. Use it to build a state:
/// unlike a [Read], it does not silently skip trimmed events.
///
/// ```java
/// client.history("account-7", "").from(snapshot.version() + 1).forEachRemaining(state::apply);
/// ```
///
/// It includes all events that were acknowledged before, and leaves out
/// [placeholders][RecordedEvent#isSkipped]. Iterating blocks, and throws [MissingEventsException]
/// or [RidgelineException]. No call stays open between pages, so it needs no closing. Set the
/// options first. For one thread at a time.
public final class StreamHistory implements Iterator<RecordedEvent> {
    private static final int PAGE_EVENTS_MAX = 1_024;
    private static final int PAGE_BYTES_MAX = 8 << 20;

    private final RidgelineClient client;
    private final Source.OneStream source;
    private final Queue<RecordedEvent> page = new ArrayDeque<>();
    private long nextVersion;
    private long endVersion = Long.MAX_VALUE;
    private long trimmedEvents;
    private @Nullable RecordedEvent consumed;

    /// The stream is known to have had this version before the last page was asked for.
    private long knownLastVersion = -1;

    private boolean allowsTrimmed;
    private boolean refusesPlaceholders;
    private boolean isLinearizable = true;
    private boolean checksEnd = true;
    private boolean isLastPage;

    StreamHistory(RidgelineClient client, Source.OneStream source) {
        this.client = client;
        this.source = source;
    }

    /// Starts at a version, such as the one after a snapshot. Earlier events may be missing. The
    /// default is 0.
    ///
    /// @throws IllegalArgumentException if it is negative
    public StreamHistory from(long version) {
        if (version < 0) {
            throw new IllegalArgumentException("from " + version + " is below 0");
        }
        nextVersion = version;
        return this;
    }

    /// Stops before a version, which is not included. By default, the history goes to the end of
    /// the stream.
    public StreamHistory before(long version) {
        endVersion = version;
        return this;
    }

    /// Continues past trimmed events, and [counts them][#trimmedEvents]. By default, they cause a
    /// [MissingEventsException].
    public StreamHistory allowTrimmed() {
        allowsTrimmed = true;
        return this;
    }

    /// Fails with a [MissingEventsException] at an event that is skipped or erased. By default,
    /// such events are left out.
    public StreamHistory refusePlaceholders() {
        refusesPlaceholders = true;
        return this;
    }

    /// Saves round trips for a caller that checks the [#lastVersion] itself.
    StreamHistory unchecked(boolean linearizable) {
        isLinearizable = linearizable;
        checksEnd = false;
        return this;
    }

    /// Fails if the reads end before a version, which they are known to include.
    StreamHistory reaching(long lastVersion) {
        knownLastVersion = lastVersion;
        return this;
    }

    /// {@return the last version that this iterator has returned or passed over} At the end of the
    /// stream, use it as the expected version of an append.
    public long lastVersion() {
        return nextVersion - 1;
    }

    /// {@return the number of trimmed events that this iterator has passed over}
    public long trimmedEvents() {
        return trimmedEvents;
    }

    @Override
    public boolean hasNext() {
        while (nextVersion < endVersion) {
            RecordedEvent event = page.peek();
            if (event == null && isLastPage && checksEnd) {
                checkEnd();
            } else if (event == null && isLastPage) {
                passTrimmed(Math.min(knownLastVersion + 1, endVersion));
                return false;
            } else if (event == null) {
                fetch();
            } else if (event.version() > nextVersion) {
                passTrimmed(event.version());
            } else if (!event.isSkipped()) {
                return true;
            } else if (refusesPlaceholders) {
                throw new MissingEventsException(
                        "version %d of stream %s is %s, and this reader refuses placeholders"
                                .formatted(
                                        nextVersion,
                                        source.stream(),
                                        event.isErased() ? "erased" : "skipped"));
            } else {
                consume();
            }
        }
        return false;
    }

    @Override
    public RecordedEvent next() {
        RecordedEvent event = peek().orElseThrow();
        consume();
        return event;
    }

    private void consume() {
        consumed = page.remove();
        nextVersion = consumed.version() + 1;
    }

    /// Passes over the first version, even if it is a placeholder, unless that version is missing.
    void passFirst() {
        fetch();
        if (!page.isEmpty() && page.element().version() == nextVersion) {
            consume();
        }
    }

    /// {@return the event or placeholder of the [#lastVersion]; null if it has not read one}
    KnownAggregate.@Nullable LastEvent lastEvent() {
        return consumed == null || consumed.version() != lastVersion()
                ? null
                : KnownAggregate.LastEvent.of(consumed);
    }

    /// {@return the next event, without consuming it}
    public Optional<RecordedEvent> peek() {
        return hasNext() ? Optional.of(page.element()) : Optional.empty();
    }

    /// {@return the remaining events}
    public Stream<RecordedEvent> stream() {
        return StreamSupport.stream(
                Spliterators.spliteratorUnknownSize(this, Spliterator.ORDERED), false);
    }

    private void fetch() {
        Read read = client.read(source).from(nextVersion).limit(PAGE_EVENTS_MAX);
        long bytes = 0;
        try (EventIterator events =
                (isLinearizable ? read : read.atLeast(Position.START)).iterator()) {
            while (bytes < PAGE_BYTES_MAX && events.hasNext()) {
                RecordedEvent event = events.next();
                bytes += event.sizeBytes();
                page.add(event);
            }
        }
        isLastPage = page.size() < PAGE_EVENTS_MAX && bytes < PAGE_BYTES_MAX;
    }

    /// No event reveals that the last ones are missing, as after a trim of all that were left, or a
    /// restore without them. If the stream is longer than what was read, another page tells such a
    /// loss from new appends.
    private void checkEnd() {
        StreamRange range = client.range(source.stream(), source.partitionKey());
        checksEnd = false;
        passTrimmed(range.firstVersion());
        knownLastVersion = range.lastVersion();
        isLastPage = knownLastVersion < nextVersion;
    }

    /// Continues at the first version after a gap, if that is allowed.
    void passTrimmed(long firstVersion) {
        if (firstVersion <= nextVersion) {
            return;
        } else if (!allowsTrimmed) {
            throw new MissingEventsException(
                    "a trim has deleted versions %d to %d of stream %s, or a restore has lost them; call allowTrimmed() if the other events are enough for its state"
                            .formatted(nextVersion, firstVersion - 1, source.stream()));
        }
        trimmedEvents += firstVersion - nextVersion;
        nextVersion = firstVersion;
    }
}
