package io.ridgeline.pekko;

import com.typesafe.config.Config;
import io.ridgeline.adapter.Events;
import io.ridgeline.client.Append;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.event.Logging;
import org.apache.pekko.event.LoggingAdapter;
import org.apache.pekko.persistence.SelectedSnapshot;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.apache.pekko.persistence.snapshot.japi.SnapshotStore;
import scala.concurrent.Future;

/// The snapshot store plugin `ridgeline.snapshot-store`.
///
/// Each persistence id has a stream of snapshots and deletions, with a partition key of its own. A
/// deletion hides the earlier snapshots that match it, and then trims the stream up to the oldest
/// remaining one.
public final class RidgelineSnapshotStore extends SnapshotStore {
    private static final String DELETION = "pekko-snapshots-deleted";
    private static final String JOURNAL = "journal";
    private static final String NUMBER = "sequence-nr";
    private static final String MIN_NUMBER = "min-sequence-nr";
    private static final String MAX_NUMBER = "max-sequence-nr";
    private static final String MIN_TIME = "min-timestamp";
    private static final String MAX_TIME = "max-timestamp";

    /// Most loads need only the newest snapshot, and perhaps the deletion after it.
    private static final int FIRST_READ_EVENTS = 2;

    private final RidgelineClient client;
    private final Executor blocking;
    private final PayloadFormat payloads;
    private final SnapshotStreams streams;
    private final LoggingAdapter log = Logging.getLogger(context().system(), this);
    private final AtomicBoolean hasWarned = new AtomicBoolean();
    private final EntityOrder order = new EntityOrder();

    /// Called by Pekko with the plugin's section of the configuration.
    public RidgelineSnapshotStore(Config config) {
        RidgelineExtension extension = RidgelineExtension.get(context().system());
        client = extension.client();
        blocking = extension.blocking();
        payloads = new PayloadFormat(context().system());
        streams = new SnapshotStreams(client, context().system().settings().config(), config);
    }

    @Override
    public Future<Optional<SelectedSnapshot>> doLoadAsync(
            String persistenceId, SnapshotSelectionCriteria criteria) {
        Supplier<Optional<SelectedSnapshot>> load =
                () -> {
                    Read own = backward(streams.of(persistenceId));
                    return find(
                                    persistenceId,
                                    own.limit(FIRST_READ_EVENTS),
                                    criteria,
                                    event -> true)
                            .or(() ->
                                    find(
                                            persistenceId,
                                            backward(streams.of(persistenceId)),
                                            criteria,
                                            event -> true))
                            .or(() -> findFormer(persistenceId, criteria))
                            .map(event -> decode(persistenceId, event));
                };
        return ScalaFutures.of(
                order.submit(persistenceId, () -> CompletableFuture.supplyAsync(load, blocking)));
    }

    private Optional<RecordedEvent> find(
            String persistenceId,
            Read backward,
            SnapshotSelectionCriteria criteria,
            Predicate<RecordedEvent> filter) {
        try (Stream<RecordedEvent> snapshots =
                remaining(
                        persistenceId,
                        backward.stream().filter(event -> !event.isSkipped()).filter(filter))) {
            return snapshots
                    .filter(event -> criteria.matches(metadata(persistenceId, event)))
                    .findFirst();
        }
    }

    /// Finds a snapshot that release 0.2 has put into a shared stream, without naming its journal.
    private Optional<RecordedEvent> findFormer(
            String persistenceId, SnapshotSelectionCriteria criteria) {
        return streams.former(persistenceId)
                .flatMap(stream ->
                        find(
                                persistenceId,
                                backward(stream),
                                criteria,
                                event -> {
                                    if (payloads.decode(event).optionalText(JOURNAL).isPresent()) {
                                        return false;
                                    }
                                    warnOfFormer(stream);
                                    return event.type().equals(DELETION)
                                            || streams.isNeeded(
                                                    persistenceId,
                                                    metadata(persistenceId, event).sequenceNr());
                                }));
    }

    private void warnOfFormer(String stream) {
        if (!hasWarned.getAndSet(true)) {
            log.warning(
                    "{} has snapshots that may belong to this application or to another one. Only entities that cannot"
                            + " recover from their events use them. To use them all, set ridgeline.snapshot-store.context to the context in that name.",
                    stream);
        }
    }

    @Override
    public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
        EventData event =
                payloads.encode(
                                snapshot,
                                metadata.metadata(),
                                Map.of(
                                        NUMBER,
                                        Long.toString(metadata.sequenceNr()),
                                        JOURNAL,
                                        streams.owner()))
                        .withCreated(Instant.ofEpochMilli(metadata.timestamp()));
        String stream = streams.of(metadata.persistenceId());
        Append append = client.append(stream).partitionKey(stream).event(event);
        return run(metadata.persistenceId(), append::send);
    }

    @Override
    public Future<Void> doDeleteAsync(SnapshotMetadata metadata) {
        long time = metadata.timestamp();
        return doDeleteAsync(
                metadata.persistenceId(),
                new SnapshotSelectionCriteria(
                        metadata.sequenceNr(),
                        time == 0 ? Long.MAX_VALUE : time,
                        metadata.sequenceNr(),
                        time));
    }

    @Override
    public Future<Void> doDeleteAsync(String persistenceId, SnapshotSelectionCriteria criteria) {
        return run(persistenceId, () -> delete(persistenceId, criteria));
    }

    private void delete(String persistenceId, SnapshotSelectionCriteria criteria) {
        // An entry in its own stream would hide the snapshots that the entity still depends on.
        boolean usesFormer =
                findFormer(persistenceId, SnapshotSelectionCriteria.latest()).isPresent();
        String stream =
                usesFormer
                        ? streams.former(persistenceId).orElseThrow()
                        : streams.of(persistenceId);
        Map<String, String> bounds =
                Map.of(
                        MAX_NUMBER,
                        Long.toString(criteria.maxSequenceNr()),
                        MAX_TIME,
                        Long.toString(criteria.maxTimestamp()),
                        MIN_NUMBER,
                        Long.toString(criteria.minSequenceNr()),
                        MIN_TIME,
                        Long.toString(criteria.minTimestamp()));
        long deletion =
                client.append(stream)
                        .partitionKey(stream)
                        .event(EventData.json(DELETION, "{}").withMetadata(Events.json(bounds)))
                        .send()
                        .lastVersion();
        try (Stream<RecordedEvent> snapshots =
                remaining(persistenceId, backward(stream).from(deletion).stream())) {
            long oldest = snapshots.mapToLong(RecordedEvent::version).min().orElse(deletion + 1);
            if (oldest > 0) {
                client.trim(stream).partitionKey(stream).upTo(oldest - 1).send();
            }
        }
    }

    private Future<Void> run(String persistenceId, Runnable task) {
        return ScalaFutures.of(
                order.submit(persistenceId, () -> CompletableFuture.runAsync(task, blocking)));
    }

    private Read backward(String stream) {
        return client.read(Source.stream(stream, stream)).backward();
    }

    /// {@return the snapshots that are neither deleted nor overwritten, newest first}
    private Stream<RecordedEvent> remaining(String persistenceId, Stream<RecordedEvent> backward) {
        List<SnapshotSelectionCriteria> deletions = new ArrayList<>();
        Set<Long> numbers = new HashSet<>();
        return backward.filter(event -> !event.isSkipped())
                .filter(event -> {
                    if (event.type().equals(DELETION)) {
                        deletions.add(criteria(event));
                        return false;
                    }
                    SnapshotMetadata metadata = metadata(persistenceId, event);
                    return numbers.add(metadata.sequenceNr())
                            && deletions.stream().noneMatch(it -> it.matches(metadata));
                });
    }

    private SnapshotSelectionCriteria criteria(RecordedEvent deletion) {
        PayloadFormat.Decoded bounds = payloads.decode(deletion);
        return new SnapshotSelectionCriteria(
                bounds.number(MAX_NUMBER),
                bounds.number(MAX_TIME),
                bounds.number(MIN_NUMBER),
                bounds.number(MIN_TIME));
    }

    private SnapshotMetadata metadata(String persistenceId, RecordedEvent snapshot) {
        return new SnapshotMetadata(
                persistenceId,
                payloads.decode(snapshot).number(NUMBER),
                snapshot.created().toEpochMilli());
    }

    private SelectedSnapshot decode(String persistenceId, RecordedEvent snapshot) {
        PayloadFormat.Decoded stored = payloads.decode(snapshot);
        String journal = stored.optionalText(JOURNAL).orElse(streams.owner());
        if (!journal.equals(streams.owner())) {
            throw new IllegalStateException(
                    "the snapshot in %s belongs to the journal with the context \"%s\", not \"%s\"; give each application its own ridgeline.snapshot-store.context"
                            .formatted(snapshot.stream(), journal, streams.owner()));
        }
        SnapshotMetadata metadata = metadata(persistenceId, snapshot);
        var meta = stored.meta();
        return new SelectedSnapshot(
                meta.isDefined() ? metadata.withMetadata(meta.get()) : metadata, stored.payload());
    }
}
