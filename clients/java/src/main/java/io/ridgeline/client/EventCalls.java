package io.ridgeline.client;

import io.ridgeline.client.internal.ClusterConnection;
import io.ridgeline.client.internal.FeedFactory;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;

/// The calls for plain events, on which commands, transactions and snapshots are built.
/// [RidgelineClient] describes them. Thread-safe.
final class EventCalls {
    private final ClusterConnection connection;
    private final FeedFactory feeds;
    private final MetadataSource metadata;
    private final Bounds bounds;
    private final TurnLocks<String> decisionTurns = new TurnLocks<>();

    EventCalls(ClusterConnection connection, MetadataSource metadata) {
        this.connection = connection;
        this.feeds = connection.feeds();
        this.metadata = metadata;
        this.bounds = new Bounds(feeds);
    }

    Append append(String stream) {
        return new Append(connection, stream);
    }

    AppendAcross appendAcross(Append... parts) {
        return new AppendAcross(feeds, List.of(parts));
    }

    Read read(Source source) {
        return new Read(feeds, source);
    }

    StreamRange range(String stream, String partitionKey) {
        return bounds.range(Source.stream(stream, partitionKey));
    }

    Bounds bounds() {
        return bounds;
    }

    Optional<RecordedEvent> get(UUID id, String partitionKey) {
        return RidgelineException.await(getAsync(id, partitionKey));
    }

    CompletableFuture<Optional<RecordedEvent>> getAsync(UUID id, String partitionKey) {
        return connection
                .lookup()
                .find(id, partitionKey)
                .handle((found, failed) -> {
                    if (failed != null) {
                        throw RidgelineException.translate(failed);
                    }
                    return found.map(event -> {
                        feeds.session().noteOrdinal(event.getOrdinal());
                        byte[] bytes = event.toByteArray();
                        return new RecordedEvent(bytes, 0, bytes.length);
                    });
                });
    }

    MetadataSource metadata() {
        return metadata;
    }

    /// {@return the turns of all decisions by query of this client}
    TurnLocks<String> decisionTurns() {
        return decisionTurns;
    }

    ClusterConnection connection() {
        return connection;
    }
}
