package io.ridgeline.client;

import java.util.ArrayDeque;
import java.util.Iterator;
import java.util.Optional;
import java.util.Queue;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Predicate;
import java.util.function.Supplier;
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
/// It includes all events that were acknowledged before. By default, it fails at a trimmed event,
/// and at the [placeholder][RecordedEvent#isSkipped] of a skipped or erased one. The exception is a
/// stream that was wholly erased: its history has only the events that were appended afterwards.
///
/// Iterating blocks, and throws [MissingEventsException] or [RidgelineException]. No call stays
/// open between pages, so it needs no closing. Set the options first. For one thread at a time.
public final class StreamHistory implements Iterator<RecordedEvent> {
    private static final int PAGE_EVENTS_MAX = 1_024;
    private static final int PAGE_BYTES_MAX = 8 << 20;

    /// The treatment of erased and skipped events.
    private enum Placeholders {
        REFUSED,
        ONLY_IF_WHOLLY_ERASED,
        LEFT_OUT,
        INCLUDED
    }

    private final EventCalls client;
    private final Source.OneStream source;
    private final Queue<RecordedEvent> page = new ArrayDeque<>();
    private long nextVersion;
    private long endVersion = Long.MAX_VALUE;
    private long trimmedEvents;
    private @Nullable RecordedEvent consumed;

    /// The stream is known to have had this version before the last page was asked for.
    private long knownLastVersion = -1;

    /// The versions below it are known to be those of a wholly erased stream.
    private long erasedEnd;

    private boolean allowsTrimmed;
    private Placeholders placeholders = Placeholders.ONLY_IF_WHOLLY_ERASED;
    private Predicate<RecordedEvent> isBeyondEnd = event -> false;
    private boolean isLinearizable = true;
    private boolean checksEnd = true;
    private boolean isLastPage;

    /// Whether all pages come from one read, and that read while it has further events.
    private boolean keepsReadOpen;

    private @Nullable EventIterator openRead;

    StreamHistory(EventCalls client, Source.OneStream source) {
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

    /// Stops before the first event or placeholder that satisfies a condition, such as a later
    /// commit time. Unlike `takeWhile`, this does not fail if that event is erased or skipped.
    public StreamHistory until(Predicate<RecordedEvent> isBeyond) {
        isBeyondEnd = isBeyond;
        return this;
    }

    /// Continues past trimmed events, and [counts them][#trimmedEvents]. By default, they cause a
    /// [MissingEventsException].
    public StreamHistory allowTrimmed() {
        allowsTrimmed = true;
        return this;
    }

    /// Leaves out erased and skipped events. By default, they cause a [MissingEventsException],
    /// unless the stream was wholly erased.
    public StreamHistory allowErased() {
        placeholders = Placeholders.LEFT_OUT;
        return this;
    }

    /// Fails with a [MissingEventsException] even if the stream was wholly erased.
    public StreamHistory refusePlaceholders() {
        placeholders = Placeholders.REFUSED;
        return this;
    }

    /// Returns the placeholders of erased and skipped events, too.
    void includePlaceholders() {
        placeholders = Placeholders.INCLUDED;
    }

    /// Saves round trips for a caller that checks the [#lastVersion] itself.
    StreamHistory unchecked(boolean linearizable) {
        isLinearizable = linearizable;
        checksEnd = false;
        return this;
    }

    /// Runs a task that goes through the history. One read stays open meanwhile, so the node sends
    /// the next events while the task handles these.
    <T> T inOneRead(Supplier<T> task) {
        keepsReadOpen = true;
        try {
            return task.get();
        } finally {
            keepsReadOpen = false;
            closeRead();
        }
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
            } else if (isBeyondEnd.test(event)) {
                return false;
            } else if (!event.isSkipped() || placeholders == Placeholders.INCLUDED) {
                return true;
            } else if (placeholders == Placeholders.REFUSED) {
                throw MissingEventsException.at(event, true);
            } else if (placeholders == Placeholders.LEFT_OUT || isWhollyErased(event)) {
                consume();
            } else {
                throw MissingEventsException.at(event, false);
            }
        }
        return false;
    }

    /// {@return whether the stream had only erased events at some time after this one was erased}
    private boolean isWhollyErased(RecordedEvent placeholder) {
        if (placeholder.version() < erasedEnd) {
            return true;
        } else if (!placeholder.isErased() || (consumed != null && !consumed.isErased())) {
            return false;
        }
        erasedEnd = WholeErasure.endOf(client, placeholder);
        return placeholder.version() < erasedEnd;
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
        if (keepsReadOpen) {
            fetchNext();
            return;
        }
        long limit = Math.max(1, Math.min(PAGE_EVENTS_MAX, endVersion - nextVersion));
        long bytes = 0;
        try (EventIterator events = open(client.read(source).limit(limit))) {
            while (bytes < PAGE_BYTES_MAX && events.hasNext()) {
                RecordedEvent event = events.next();
                bytes += event.sizeBytes();
                page.add(event);
            }
        }
        isLastPage = page.size() < limit && bytes < PAGE_BYTES_MAX;
    }

    private void fetchNext() {
        EventIterator events = openRead == null ? open(client.read(source)) : openRead;
        openRead = events;
        isLastPage = !events.hasNext();
        if (isLastPage) {
            closeRead();
        } else {
            page.add(events.next());
        }
    }

    private EventIterator open(Read read) {
        read.from(nextVersion);
        return (isLinearizable ? read : read.forCommand()).iterator();
    }

    private void closeRead() {
        if (openRead != null) {
            openRead.close();
            openRead = null;
        }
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
        long next = Math.min(firstVersion, endVersion);
        if (next <= nextVersion) {
            return;
        } else if (!allowsTrimmed) {
            throw MissingEventsException.trimmed(source.stream(), nextVersion, next - 1);
        }
        trimmedEvents += next - nextVersion;
        nextVersion = next;
    }
}
