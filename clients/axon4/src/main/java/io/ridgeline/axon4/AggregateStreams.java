package io.ridgeline.axon4;

import static java.util.Objects.requireNonNull;

import io.ridgeline.adapter.Appends;
import io.ridgeline.client.Append;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.MissingEventsException;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamHistory;
import io.ridgeline.client.StreamRange;
import io.ridgeline.client.VersionConflictException;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.axonframework.eventhandling.DomainEventMessage;
import org.axonframework.eventhandling.EventMessage;
import org.axonframework.modelling.command.AggregateStreamCreationException;
import org.axonframework.modelling.command.ConcurrencyException;
import org.jspecify.annotations.Nullable;

/// Appends and reads the events of aggregates. Sequence numbers ascend within a stream, but may
/// begin anywhere and have gaps, so the last event relates them to stream versions. Thread-safe.
final class AggregateStreams {
    private static final int CACHED_TAILS_MAX = 10_000;

    /// The end of a stream at some time.
    private record Tail(long version, long sequenceNumber) {
        static final Tail EMPTY = new Tail(-1, -1);
    }

    private final RidgelineClient client;
    private final String context;
    private final boolean allowsTrimmed;
    private final boolean allowsErased;
    private final boolean refusesPlaceholders;

    /// Saves a read before each append. An outdated entry is harmless, since the server checks the
    /// version.
    private final Map<String, Tail> tails =
            Collections.synchronizedMap(
                    new LinkedHashMap<>(16, 0.75f, true) {
                        @Override
                        protected boolean removeEldestEntry(Map.Entry<String, Tail> eldest) {
                            return size() > CACHED_TAILS_MAX;
                        }
                    });

    AggregateStreams(
            RidgelineClient client,
            String context,
            boolean allowsTrimmed,
            boolean allowsErased,
            boolean refusesPlaceholders) {
        this.allowsErased = allowsErased;
        this.allowsTrimmed = allowsTrimmed;
        this.refusesPlaceholders = refusesPlaceholders;
        this.client = client;
        this.context = context;
    }

    /// A message with its serialized form.
    record Encoded(EventMessage<?> message, EventData data) {}

    /// Appends all events in one transaction.
    void append(List<Encoded> events) {
        append(events, true);
    }

    private void append(List<Encoded> events, boolean mayRetry) {
        Append append = client.append(context).partitionKey(context);
        Map<String, DomainEventMessage<?>> firstOfStream = new HashMap<>();
        Map<String, Tail> newTails = new HashMap<>();
        for (Encoded event : events) {
            if (event.message() instanceof DomainEventMessage<?> domain
                    && domain.getType() != null) {
                String stream = StorageFormat.stream(context, domain.getAggregateIdentifier());
                append.stream(stream);
                Tail tail = newTails.get(stream);
                if (tail == null) {
                    tail = tailBefore(stream, domain.getSequenceNumber());
                    append.expect(Expect.version(tail.version()));
                    firstOfStream.put(stream, domain);
                }
                if (domain.getSequenceNumber() <= tail.sequenceNumber()) {
                    throw conflict(domain, null);
                }
                newTails.put(stream, new Tail(tail.version() + 1, domain.getSequenceNumber()));
            } else {
                append.stream(context);
            }
            append.event(event.data());
        }
        try {
            Appends.send(append);
        } catch (VersionConflictException e) {
            DomainEventMessage<?> refused = requireNonNull(firstOfStream.get(e.stream()));
            Tail current = readTailForAppend(e.stream());
            tails.put(e.stream(), current);
            if (!mayRetry || current.sequenceNumber() != refused.getSequenceNumber() - 1) {
                throw conflict(refused, e);
            }
            // Only skipped events follow the last one that was read.
            append(events, false);
            return;
        }
        tails.putAll(newTails);
    }

    private static RuntimeException conflict(
            DomainEventMessage<?> event, @Nullable Exception cause) {
        String aggregate = event.getType() + " " + event.getAggregateIdentifier();
        return event.getSequenceNumber() == 0
                ? new AggregateStreamCreationException(aggregate + " exists already", cause)
                : new ConcurrencyException(
                        aggregate
                                + " has already reached sequence number "
                                + event.getSequenceNumber(),
                        cause);
    }

    private Tail tailBefore(String stream, long sequenceNumber) {
        Tail known = tails.getOrDefault(stream, Tail.EMPTY);
        return known.sequenceNumber() == sequenceNumber - 1 ? known : readTailForAppend(stream);
    }

    /// Trimmed events have taken their versions, and at least as many sequence numbers.
    private Tail readTailForAppend(String stream) {
        Tail tail = readTail(stream);
        if (!tail.equals(Tail.EMPTY)) {
            return tail;
        }
        StreamRange range = client.range(stream, context);
        return range.count() > 0 ? tail : new Tail(range.lastVersion(), range.lastVersion());
    }

    private Tail readTail(String stream) {
        Read backward = client.read(Source.stream(stream, context)).backward();
        RecordedEvent last = backward.first().orElse(null);
        if (last == null) {
            return Tail.EMPTY;
        }
        if (!last.isSkipped()) {
            return new Tail(last.version(), StorageFormat.sequenceNumber(last));
        }
        // A skipped event has lost its number, and the aggregate continues from the one before.
        try (Stream<RecordedEvent> events =
                backward.from(last.version()).limit(last.version() + 1).stream()) {
            return new Tail(
                    last.version(),
                    events.filter(it -> !it.isSkipped())
                            .findFirst()
                            .map(StorageFormat::sequenceNumber)
                            .orElse(-1L));
        }
    }

    Optional<Long> lastSequenceNumber(String aggregate) {
        String stream = StorageFormat.stream(context, aggregate);
        Tail tail = readTail(stream);
        tails.put(stream, tail);
        return tail.sequenceNumber() < 0 ? Optional.empty() : Optional.of(tail.sequenceNumber());
    }

    Stream<RecordedEvent> read(String aggregate, long firstNumber) {
        String stream = StorageFormat.stream(context, aggregate);
        return seek(stream, firstNumber).stream()
                .peek(event ->
                        tails.put(
                                stream,
                                new Tail(event.version(), StorageFormat.sequenceNumber(event))))
                .filter(event -> StorageFormat.sequenceNumber(event) >= firstNumber);
    }

    /// {@return a read that begins at a sequence number or before it}
    private StreamHistory seek(String stream, long number) {
        if (number <= 0) {
            return history(stream, 0);
        }
        Tail tail = readTail(stream);
        // Without a numbered event, only the usual case is left: versions are sequence numbers.
        long version =
                tail.sequenceNumber() < 0
                        ? number
                        : Math.max(0, tail.version() - Math.max(0, tail.sequenceNumber() - number));
        StreamHistory read = history(stream, version);
        try {
            // Only skipped events can make this version too high.
            if (read.peek()
                    .filter(first -> StorageFormat.sequenceNumber(first) <= number)
                    .isPresent()) {
                return read;
            }
        } catch (MissingEventsException e) {
            // Gaps in the numbers make it too low, so the missing events may precede the number.
        }
        long start =
                client.history(stream, context).allowTrimmed().allowErased().stream()
                        .takeWhile(event -> StorageFormat.sequenceNumber(event) <= number)
                        .mapToLong(event ->
                                event.version()
                                        + (StorageFormat.sequenceNumber(event) < number ? 1 : 0))
                        .max()
                        .orElseGet(() ->
                                Math.min(
                                        Math.min(version, number),
                                        client.range(stream, context).firstVersion()));
        return history(stream, start);
    }

    private StreamHistory history(String stream, long firstVersion) {
        StreamHistory history = client.history(stream, context).from(firstVersion);
        if (allowsTrimmed) {
            history.allowTrimmed();
        }
        if (allowsErased) {
            history.allowErased();
        }
        return refusesPlaceholders ? history.refusePlaceholders() : history;
    }
}
