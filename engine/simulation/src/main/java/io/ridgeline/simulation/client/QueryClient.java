package io.ridgeline.simulation.client;

import io.ridgeline.engine.query.QueryCursor;
import io.ridgeline.engine.request.AppendCondition;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.Certainty;
import io.ridgeline.engine.request.Expectation;
import io.ridgeline.engine.request.MetadataStreams;
import io.ridgeline.engine.request.PartitionPosition;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.engine.request.StreamCondition;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.checker.OperationHistory;
import io.ridgeline.simulation.checker.QueryModel;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.cluster.ClientRequests;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import io.ridgeline.spi.event.Trim;
import io.ridgeline.spi.storage.LogReader;
import io.ridgeline.spi.storage.Search;
import io.ridgeline.spi.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// A client that reads queries at any replica, appends under them some time later, and trims
/// streams.
public final class QueryClient {
    private static final int PAGE_BYTES = 500;
    private static final int TRIES_MAX = 6;
    private static final long TIMEOUT_NANOS = 1_000_000_000;
    private static final List<String> TYPES = List.of("subscribed", "renamed");

    private final SimCluster cluster;
    private final ClientRequests requests;
    private final SeededRandom random;

    /// The result of a read.
    ///
    /// @param sequences those of the matches
    /// @param unchanged holds as long as there are no further matches
    public record Seen(List<Long> sequences, QueryCondition unchanged) {}

    /// @param number distinguishes the random choices of clients
    public QueryClient(SimCluster cluster, ClientRequests requests, int number) {
        this.cluster = cluster;
        this.requests = requests;
        this.random = cluster.split("queries", number);
    }

    /// Begins random operations, whose queries overlap with those of other clients.
    ///
    /// @param meanNanos the mean time between two of them
    public void start(int count, long meanNanos) {
        cluster.queue()
                .repeat(count, () -> random.between(meanNanos / 4, 2 * meanNanos), this::act);
    }

    private void act() {
        PartitionId partition = random.pick(cluster.partitions());
        StreamKey stream =
                new StreamKey("context" + random.between(0, 1), "s" + random.between(0, 2));
        if (random.chance(0.15)) {
            send(
                    nearDeletion(partition, new StreamKey(stream.partitionKey(), "closing")),
                    TRIES_MAX);
            return;
        } else if (random.chance(0.15)) {
            Trim trim =
                    random.chance(0.5)
                            ? new Trim(stream, random.between(0, 12), 0)
                            : new Trim(stream, Long.MAX_VALUE, random.between(0, 3));
            send(cluster.checker().history().add(partition, trim, random.uuid()), TRIES_MAX);
            return;
        }
        Query query = new Query(random.chance(0.5) ? List.of(item()) : List.of(item(), item()));
        Seen seen =
                read(
                        random.pick(cluster.replicasOf(partition)),
                        partition,
                        stream.partitionKey(),
                        query);
        if (seen != null) {
            QueryCondition condition =
                    random.chance(0.1) ? new QueryCondition(query, null) : seen.unchanged();
            Operation append = append(partition, stream, random.pick(TYPES), tags(), condition);
            cluster.queue()
                    .after(random.logUniform(1_000, TIMEOUT_NANOS), () -> send(append, TRIES_MAX));
        }
    }

    /// {@return a write to a stream that is often emptied, and one day gets a tombstone}
    private Operation nearDeletion(PartitionId partition, StreamKey stream) {
        OperationHistory history = cluster.checker().history();
        return switch (random.between(0, 5)) {
            case 0 -> history.add(partition, Trim.tombstone(stream), random.uuid());
            case 1 -> history.add(partition, new Trim(stream, Long.MAX_VALUE, 0), random.uuid());
            case 2 ->
                    append(
                            partition,
                            new StreamKey(stream.partitionKey(), "$$" + stream.stream()),
                            MetadataStreams.TYPE,
                            List.of());
            case 3 ->
                    append(
                            partition,
                            stream,
                            random.pick(TYPES),
                            tags(),
                            new StreamCondition(stream, new Expectation.NotEmpty()));
            default ->
                    append(
                            partition,
                            stream,
                            random.pick(TYPES),
                            tags(),
                            new StreamCondition(stream, new Expectation.Empty()));
        };
    }

    private Query.Item item() {
        return new Query.Item(random.chance(0.5) ? List.of() : List.of(random.pick(TYPES)), tags());
    }

    private List<Tag> tags() {
        return Stream.of("course", "student")
                .filter(_ -> random.chance(0.7))
                .map(key -> new Tag(key, "" + random.between(0, 2)))
                .toList();
    }

    /// {@return a new append of one event, which is large enough to be purged}
    public Operation append(
            PartitionId partition,
            StreamKey stream,
            String type,
            List<Tag> tags,
            AppendCondition... conditions) {
        NewEvent event =
                new NewEvent(
                        random.uuid(),
                        stream.stream(),
                        type,
                        "",
                        0,
                        0,
                        tags,
                        ByteBuffer.allocate(0),
                        ByteBuffer.allocate(60));
        return cluster.checker()
                .history()
                .add(partition, stream.partitionKey(), List.of(event), List.of(conditions));
    }

    private void send(Operation operation, int triesLeft) {
        requests.append(
                random.pick(cluster.nodes()),
                operation,
                TIMEOUT_NANOS,
                result -> {
                    if (result instanceof AppendResult.PositionInvalid) {
                        throw new Violation(
                                "positions of reads are valid", operation + " got " + result);
                    }
                    if (triesLeft > 0
                            && (result == null || result.certainty() != Certainty.DECIDED)) {
                        cluster.queue()
                                .after(
                                        random.logUniform(1_000_000, TIMEOUT_NANOS / 2),
                                        () -> send(operation, triesLeft - 1));
                    }
                });
    }

    /// Reads a query up to the watermark of a node, and checks the result.
    ///
    /// @return null if the node cannot read
    public @Nullable Seen read(SimNode node, PartitionId partition, String key, Query query) {
        PartitionView view = node.published(partition);
        LogReader reader = node.reader(partition);
        if (view == null || !view.readable() || reader == null) {
            return null;
        }
        Search search = new Search(key, query, -1);
        QueryCursor cursor = new QueryCursor(search);
        List<Long> sequences = new ArrayList<>();
        long lastIndex = view.watermark().index();
        try {
            while (cursor.position() < view.lastSequence()) {
                // A reader whose buffer is full stops in the middle of a page.
                cursor.read(
                        reader,
                        lastIndex,
                        view.lastSequence(),
                        PAGE_BYTES,
                        (_, event) -> sequences.add(event.sequence()) && random.chance(0.9));
            }
        } catch (StorageException e) {
            if (e.kind() != StorageException.Kind.DAMAGED) {
                throw e;
            }
            return null;
        }
        new QueryModel(cluster.checker().events(partition))
                .checkRead(search, lastIndex, cursor.position(), sequences);
        return new Seen(
                sequences,
                new QueryCondition(
                        query,
                        new PartitionPosition(partition, view.history(), cursor.position())));
    }
}
