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
import java.util.function.Supplier;
import java.util.stream.Stream;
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
    private final String prefix;
    private final EntityOrder order = new EntityOrder();

    /// Called by Pekko with the plugin's section of the configuration.
    public RidgelineSnapshotStore(Config config) {
        RidgelineExtension extension = RidgelineExtension.get(context().system());
        client = extension.client();
        blocking = extension.blocking();
        payloads = new PayloadFormat(context().system());
        prefix = config.getString("context") + "-snapshots/";
    }

    @Override
    public Future<Optional<SelectedSnapshot>> doLoadAsync(
            String persistenceId, SnapshotSelectionCriteria criteria) {
        Supplier<Optional<SelectedSnapshot>> load =
                () ->
                        find(backward(persistenceId).limit(FIRST_READ_EVENTS), criteria)
                                .or(() -> find(backward(persistenceId), criteria));
        return ScalaFutures.of(
                order.submit(persistenceId, () -> CompletableFuture.supplyAsync(load, blocking)));
    }

    private Optional<SelectedSnapshot> find(Read backward, SnapshotSelectionCriteria criteria) {
        try (Stream<RecordedEvent> snapshots = remaining(backward)) {
            return snapshots
                    .filter(event -> criteria.matches(metadata(event)))
                    .findFirst()
                    .map(this::decode);
        }
    }

    @Override
    public Future<Void> doSaveAsync(SnapshotMetadata metadata, Object snapshot) {
        EventData event =
                payloads.encode(
                                snapshot,
                                metadata.metadata(),
                                Map.of(NUMBER, Long.toString(metadata.sequenceNr())))
                        .withCreated(Instant.ofEpochMilli(metadata.timestamp()));
        Append append = client.append(prefix + metadata.persistenceId()).event(event);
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
                client.append(prefix + persistenceId)
                        .event(EventData.json(DELETION, "{}").withMetadata(Events.json(bounds)))
                        .send()
                        .lastVersion();
        try (Stream<RecordedEvent> snapshots = remaining(backward(persistenceId).from(deletion))) {
            long oldest = snapshots.mapToLong(RecordedEvent::version).min().orElse(deletion + 1);
            if (oldest > 0) {
                client.trim(prefix + persistenceId).upTo(oldest - 1).send();
            }
        }
    }

    private Future<Void> run(String persistenceId, Runnable task) {
        return ScalaFutures.of(
                order.submit(persistenceId, () -> CompletableFuture.runAsync(task, blocking)));
    }

    private Read backward(String persistenceId) {
        return client.read(Source.stream(prefix + persistenceId)).backward().linearizable();
    }

    /// {@return the snapshots that are neither deleted nor overwritten, newest first}
    private Stream<RecordedEvent> remaining(Read backward) {
        List<SnapshotSelectionCriteria> deletions = new ArrayList<>();
        Set<Long> numbers = new HashSet<>();
        return backward.stream()
                .filter(event -> !event.isSkipped())
                .filter(event -> {
                    if (event.type().equals(DELETION)) {
                        deletions.add(criteria(event));
                        return false;
                    }
                    SnapshotMetadata metadata = metadata(event);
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

    private SnapshotMetadata metadata(RecordedEvent snapshot) {
        return new SnapshotMetadata(
                snapshot.stream().substring(prefix.length()),
                payloads.decode(snapshot).number(NUMBER),
                snapshot.created().toEpochMilli());
    }

    private SelectedSnapshot decode(RecordedEvent snapshot) {
        PayloadFormat.Decoded stored = payloads.decode(snapshot);
        var meta = stored.meta();
        return new SelectedSnapshot(
                meta.isDefined() ? metadata(snapshot).withMetadata(meta.get()) : metadata(snapshot),
                stored.payload());
    }
}
