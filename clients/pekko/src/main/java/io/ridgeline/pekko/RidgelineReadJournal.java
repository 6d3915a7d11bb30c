package io.ridgeline.pekko;

import static io.ridgeline.client.Source.all;
import static io.ridgeline.client.Source.key;

import com.typesafe.config.Config;
import io.ridgeline.adapter.SubscriptionBuffer;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.KeyOffsets;
import io.ridgeline.client.Query;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.SubscriptionBuilder;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.apache.pekko.Done;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.EventAdapters;
import org.apache.pekko.persistence.journal.EventSeq;
import org.apache.pekko.persistence.query.EventEnvelope;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.Sequence;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentEventsByTagQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByPersistenceIdQuery;
import org.apache.pekko.persistence.query.javadsl.EventsByTagQuery;
import org.apache.pekko.stream.javadsl.Source;
import scala.jdk.javaapi.CollectionConverters;

/// The queries by persistence id and by tag, for Java.
///
/// Events come in the order of the journal, without gaps or duplicates, and the server waits for a
/// slow consumer. Offsets are of type [Sequence], and a query continues *after* its offset. In a
/// spread journal, an offset is the ordinal of its event. The `current…` queries include all events
/// that were persisted before they started. The others are subscriptions, each with a thread of its
/// own.
public final class RidgelineReadJournal
        implements EventsByPersistenceIdQuery,
                CurrentEventsByPersistenceIdQuery,
                EventsByTagQuery,
                CurrentEventsByTagQuery {
    /// The id of the plugin, for `PersistenceQuery`.
    public static final String IDENTIFIER = "ridgeline.query";

    private final RidgelineClient client;
    private final Executor blocking;
    private final JournalFormat format;

    /// Blocks for the first event of each partition, unless the journal is spread.
    private final ToLongFunction<RecordedEvent> offsets;

    private final EventAdapters adapters;

    RidgelineReadJournal(ActorSystem system, Config config) {
        String journal = config.getString("journal");
        RidgelineExtension extension = RidgelineExtension.get(system);
        client = extension.client();
        blocking = extension.blocking();
        format = new JournalFormat(system, system.settings().config().getConfig(journal));
        KeyOffsets ofKey = client.key(format.context()).offsets();
        offsets = format.isSpread() ? RecordedEvent::ordinal : event -> ofKey.of(event) + 1;
        adapters = Persistence.get(system).adaptersFor(journal);
    }

    @Override
    public Source<EventEnvelope, NotUsed> currentEventsByPersistenceId(
            String persistenceId, long fromSequenceNr, long toSequenceNr) {
        return between(
                fromSequenceNr,
                toSequenceNr,
                current(() ->
                        client.read(format.source(persistenceId))
                                .from(Math.max(0, fromSequenceNr - 1))));
    }

    @Override
    public Source<EventEnvelope, NotUsed> eventsByPersistenceId(
            String persistenceId, long fromSequenceNr, long toSequenceNr) {
        Supplier<Source<EventEnvelope, NotUsed>> choose =
                () -> {
                    long highest =
                            client.range(format.stream(persistenceId), format.key(persistenceId))
                                            .lastVersion()
                                    + 1;
                    if (highest >= toSequenceNr) {
                        return currentEventsByPersistenceId(
                                persistenceId, fromSequenceNr, toSequenceNr);
                    }
                    // A subscription cannot start beyond the end of its stream.
                    long firstVersion = Math.max(0, Math.min(fromSequenceNr - 1, highest));
                    return between(
                            fromSequenceNr,
                            toSequenceNr,
                            live(() ->
                                    client.subscribe(format.source(persistenceId))
                                            .from(firstVersion)));
                };
        return Source.lazyCompletionStage(() -> CompletableFuture.supplyAsync(choose, blocking))
                .flatMapConcat(chosen -> chosen);
    }

    @Override
    public Source<EventEnvelope, NotUsed> currentEventsByTag(String tag, Offset offset) {
        long seen = valueOf(offset);
        return current(() -> readAfter(seen).matching(Query.tags(JournalFormat.TAG, tag)))
                .filter(format::owns)
                .mapConcat(this::envelopes);
    }

    private Read readAfter(long offset) {
        if (!format.isSpread()) {
            return client.read(key(format.context())).from(offset);
        }
        Read read = client.read(all()).streamPrefix(format.stream(""));
        return offset == 0 ? read : read.afterOrdinal(offset);
    }

    @Override
    public Source<EventEnvelope, NotUsed> eventsByTag(String tag, Offset offset) {
        long seen = valueOf(offset);
        return live(() ->
                        subscribeAfter(seen)
                                .matching(Query.tags(JournalFormat.TAG, tag))
                                .name("pekko"))
                .filter(format::owns)
                .mapConcat(this::envelopes);
    }

    private SubscriptionBuilder subscribeAfter(long offset) {
        if (!format.isSpread()) {
            return client.subscribe(key(format.context())).from(offset);
        }
        SubscriptionBuilder builder = client.subscribe(all()).streamPrefix(format.stream(""));
        return offset == 0 ? builder : builder.afterOrdinal(offset);
    }

    /// Offsets count from 1, as in other journals, so that `Sequence(0)` is the beginning.
    private static long valueOf(Offset offset) {
        if (offset instanceof Sequence sequence) {
            return Math.max(0, sequence.value());
        }
        if (offset.equals(Offset.noOffset())) {
            return 0;
        }
        throw new IllegalArgumentException("expected a Sequence or NoOffset, but got " + offset);
    }

    private Source<EventEnvelope, NotUsed> between(
            long firstNr, long lastNr, Source<RecordedEvent, NotUsed> events) {
        return events.takeWhile(event -> JournalFormat.sequenceNr(event) < lastNr, true)
                .filter(event ->
                        JournalFormat.sequenceNr(event) >= firstNr
                                && JournalFormat.sequenceNr(event) <= lastNr)
                .mapConcat(this::envelopes);
    }

    private List<EventEnvelope> envelopes(RecordedEvent event) {
        if (!JournalFormat.hasPayload(event)) {
            return List.of();
        }
        PersistentRepr message = format.decode(event);
        EventSeq adapted =
                adapters.get(message.payload().getClass())
                        .fromJournal(message.payload(), message.manifest());
        return CollectionConverters.asJava(adapted.events()).stream()
                .map(payload ->
                        new EventEnvelope(
                                Offset.sequence(offsets.applyAsLong(event)),
                                message.persistenceId(),
                                message.sequenceNr(),
                                payload,
                                message.timestamp(),
                                message.metadata()))
                .toList();
    }

    /// Pekko runs this source on its dispatcher for blocking I/O.
    private Source<RecordedEvent, NotUsed> current(Supplier<Read> read) {
        return Source.unfoldResource(() -> read.get().iterator(), this::next, EventIterator::close);
    }

    private Optional<RecordedEvent> next(EventIterator events) {
        if (!events.hasNext()) {
            return Optional.empty();
        }
        RecordedEvent event = events.next();
        // Later stages must not block, which the first offset in each partition does.
        var unused = offsets.applyAsLong(event);
        return Optional.of(event);
    }

    private Source<RecordedEvent, NotUsed> live(Supplier<SubscriptionBuilder> subscription) {
        return Source.unfoldResourceAsync(
                () ->
                        CompletableFuture.completedFuture(
                                new SubscriptionBuffer(subscription.get(), offsets)),
                RidgelineReadJournal::poll,
                buffer -> {
                    buffer.close();
                    return CompletableFuture.completedFuture(Done.done());
                });
    }

    private static CompletionStage<Optional<RecordedEvent>> poll(SubscriptionBuffer buffer) {
        CompletableFuture<SubscriptionBuffer> ready = new CompletableFuture<>();
        buffer.onChange(() -> {
            if (buffer.isReady()) {
                ready.complete(buffer);
            }
        });
        return ready.thenApply(SubscriptionBuffer::poll);
    }
}
