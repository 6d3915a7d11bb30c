package io.ridgeline.axon4;

import io.ridgeline.adapter.Appends;
import io.ridgeline.client.AccessDeniedException;
import io.ridgeline.client.Expect;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.VersionConflictException;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.axonframework.eventhandling.DomainEventMessage;
import org.axonframework.modelling.command.ConcurrencyException;
import org.axonframework.serialization.Serializer;

/// Keeps the newest snapshot of each aggregate, in a stream with a partition key of its own.
final class Snapshots {
    private static final System.Logger LOG = System.getLogger(Snapshots.class.getName());

    private final RidgelineClient client;
    private final String prefix;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    Snapshots(RidgelineClient client, String context) {
        this.client = client;
        this.prefix = context + "-snapshots/";
    }

    void store(DomainEventMessage<?> snapshot, Serializer serializer) {
        String stream = prefix + snapshot.getAggregateIdentifier();
        long lastVersion = client.range(stream, stream).lastVersion();
        if (newest(snapshot.getAggregateIdentifier())
                .filter(it -> StorageFormat.sequenceNumber(it) > snapshot.getSequenceNumber())
                .isPresent()) {
            return;
        }
        try {
            Appends.send(
                    client.append(stream)
                            .partitionKey(stream)
                            .expect(Expect.version(lastVersion))
                            .event(StorageFormat.encode(snapshot, serializer)));
        } catch (VersionConflictException e) {
            throw new ConcurrencyException("another snapshot was stored in " + stream, e);
        }
        if (lastVersion >= 0) {
            deleteOlder(stream);
        }
    }

    private void deleteOlder(String stream) {
        try {
            client.trim(stream).partitionKey(stream).keepLast(1).send();
        } catch (AccessDeniedException e) {
            if (!hasWarned.getAndSet(true)) {
                LOG.log(
                        System.Logger.Level.WARNING,
                        "old snapshots are not deleted: give the user the role trimmer");
            }
        }
    }

    Optional<RecordedEvent> newest(String aggregate) {
        return client.read(Source.stream(prefix + aggregate, prefix + aggregate))
                .backward()
                .first()
                .filter(it -> !it.isSkipped());
    }
}
