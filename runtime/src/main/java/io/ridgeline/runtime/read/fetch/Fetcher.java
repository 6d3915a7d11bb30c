package io.ridgeline.runtime.read.fetch;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ridgeline.api.v1.Error;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.engine.request.ReadIndexRequest.Level;
import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.context.PeerRequests;
import io.ridgeline.runtime.read.fetch.FetchCodec.Kind;
import io.ridgeline.runtime.read.fetch.FetchedPartition.Remote;
import io.ridgeline.runtime.read.position.LocalPartitions;
import io.ridgeline.runtime.read.position.ReadIndex;
import io.ridgeline.runtime.read.position.ReadIndexes;
import io.ridgeline.runtime.refusal.PartitionRefusals;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.transport.Lane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/// Chooses the replicas from which this node fetches partitions, and follows their states while
/// calls use them. Thread-safe.
///
/// It prefers the coordinator, which confirms events first.
public final class Fetcher implements LocalPartitions.Replicas {
    /// The number of calls that can wait for other nodes at the same time.
    public static final int THREADS = 16;

    private static final int ANSWERS_MAX = 8 * THREADS;
    private static final Duration RENEW_AFTER = Duration.ofSeconds(1);
    private static final Duration WATCH_TIMEOUT = Duration.ofSeconds(2);

    /// The age up to which a state counts as current.
    private static final long CURRENT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /// The time without use after which idle subscriptions are woken to show that they exist. After
    /// twice this time, the partition is not followed any more.
    private static final long UNUSED_NANOS = TimeUnit.SECONDS.toNanos(5);

    /// The time for which a node that did not answer is not asked, unless no other is left.
    private static final long AVOID_NANOS = TimeUnit.SECONDS.toNanos(5);

    private final NodeContext context;
    private final Duration readTimeout;
    private final ViewPublisher publisher;
    private final PeerRequests<ByteReader> requests;
    private final Map<Partition, FetchedPartition> partitions = new ConcurrentHashMap<>();
    private final Set<FetchedPartition> followed = ConcurrentHashMap.newKeySet();
    private final Map<NodeId, Long> silentAt = new ConcurrentHashMap<>();

    /// @param readTimeout the time for which a page is awaited
    public Fetcher(NodeContext context, ReadIndexes readIndexes, Duration readTimeout) {

        this.context = context;
        this.readTimeout = readTimeout;
        publisher = new ViewPublisher(context);
        FetchServer server = new FetchServer(context, readIndexes, publisher);
        requests =
                new PeerRequests<>(
                        context,
                        PeerMessageType.FETCH,
                        Lane.BULK,
                        PeerRequests.inThreads(
                                ANSWERS_MAX,
                                in ->
                                        out -> {
                                            server.answer(in, out);
                                            return true;
                                        }),
                        (_, in) -> in);
        context.peerMessages()
                .register(
                        PeerMessageType.VIEWS,
                        (from, message) -> takeStates(from, PeerMessageType.body(message), false));
        context.threads().timer("fetch").repeat(RENEW_AFTER, RENEW_AFTER, this::renew);
    }

    /// Lets other nodes follow a partition of this one. Called before its shard serves it.
    public void addPartition(Partition partition) {
        partition.addListener(publisher::onPublished);
    }

    @Override
    public Partition of(Partition local) {
        return fetched(local);
    }

    private FetchedPartition fetched(Partition local) {
        FetchedPartition known = partitions.get(local);
        if (known != null) {
            return known;
        }
        // The constructor looks up the parents, which computeIfAbsent does not allow.
        FetchedPartition created = new FetchedPartition(local, this);
        return Objects.requireNonNullElse(partitions.putIfAbsent(local, created), created);
    }

    @Override
    public void prepare(Collection<Partition> wanted) {
        long now = System.nanoTime();
        List<FetchedPartition> outdated = new ArrayList<>(0);
        for (Partition each : wanted) {
            if (each instanceof FetchedPartition partition
                    && partition.hasBegun()
                    && partition.isElsewhere()) {
                partition.onUsed();
                followed.add(partition);
                Remote remote = partition.remote();
                if (remote == null
                        || !remote.state().readable()
                        || now - remote.heardAt() > CURRENT_NANOS) {
                    outdated.add(partition);
                }
            }
        }
        watch(outdated);
    }

    private void renew() {
        long now = System.nanoTime();
        List<FetchedPartition> used = new ArrayList<>();
        for (FetchedPartition partition : followed) {
            long unused = now - partition.usedAt();
            if (partition.isElsewhere() && unused < 2 * UNUSED_NANOS) {
                used.add(partition);
                if (unused > UNUSED_NANOS) {
                    partition.local().notifyListeners();
                }
            }
        }
        watch(used);
    }

    /// Finds a replica for each partition, and gets its state. Blocks.
    private void watch(List<FetchedPartition> wanted) {
        Set<FetchedPartition> left = new HashSet<>(wanted);
        Map<FetchedPartition, Iterator<NodeId>> candidates = new HashMap<>();
        wanted.forEach(partition -> candidates.put(partition, candidates(partition).iterator()));
        while (!left.isEmpty()) {
            Map<NodeId, List<PartitionId>> byNode = new HashMap<>();
            for (FetchedPartition partition : List.copyOf(left)) {
                Iterator<NodeId> nodes = Objects.requireNonNull(candidates.get(partition));
                if (nodes.hasNext()) {
                    byNode.computeIfAbsent(nodes.next(), _ -> new ArrayList<>())
                            .add(partition.id());
                } else {
                    left.remove(partition);
                    partition.onLost();
                }
            }
            Map<NodeId, CompletableFuture<ByteReader>> answers = new HashMap<>();
            byNode.forEach((node, ids) ->
                    answers.put(
                            node,
                            send(
                                    node,
                                    Kind.WATCH,
                                    WATCH_TIMEOUT,
                                    out -> {
                                        out.string(context.self().name());
                                        FetchCodec.list(ids, out, FetchCodec::partition);
                                    })));
            answers.forEach((node, answer) -> {
                try {
                    takeStates(node, await(node, answer), true).forEach(left::remove);
                } catch (RefusedException | MalformedDataException _) {
                    // The next round asks other replicas.
                }
            });
        }
    }

    private List<NodeId> candidates(FetchedPartition partition) {
        long now = System.nanoTime();
        silentAt.values().removeIf(at -> now - at > AVOID_NANOS);
        Remote remote = partition.remote();
        return Stream.of(
                        Stream.ofNullable(partition.coordinator()),
                        Stream.ofNullable(remote).map(Remote::node),
                        partition.replicas().stream())
                .flatMap(Function.identity())
                .distinct()
                .filter(node -> !node.equals(context.self()))
                .sorted(Comparator.comparing(silentAt::containsKey))
                .toList();
    }

    /// @param areChosen whether the node was asked for them, so that it is read from now on
    /// @return the partitions of the states
    private List<FetchedPartition> takeStates(NodeId node, ByteReader in, boolean areChosen) {
        long now = System.nanoTime();
        List<Map.Entry<PartitionId, Remote>> states =
                FetchCodec.list(
                        in,
                        _ ->
                                Map.entry(
                                        FetchCodec.partition(in),
                                        new Remote(
                                                node, FetchCodec.view(node, in), in.flag(), now)));
        // An append of a caller that has read these events must follow them (O2).
        context.time().clock().raise(in.u64());
        List<FetchedPartition> taken = new ArrayList<>();
        for (Map.Entry<PartitionId, Remote> state : states) {
            Partition local =
                    context.hasPartitions() ? context.partitions().get(state.getKey()) : null;
            if (local != null) {
                taken.add(fetched(local));
                taken.getLast().onState(state.getValue(), areChosen);
            }
        }
        return taken;
    }

    /// {@return the result of a read of the log} If its replica fails, another one is asked once.
    ///
    /// @throws RefusedException if none can answer
    ByteReader read(FetchedPartition partition, Kind kind, Consumer<ByteWriter> arguments) {
        Remote first = remoteOf(partition);
        try {
            return ask(first, partition, kind, readTimeout, arguments);
        } catch (RefusedException e) {
            watch(List.of(partition));
            Remote next = remoteOf(partition);
            if (next.node().equals(first.node())
                    || !knows(next.node(), kind)
                    || next.state().history() != first.state().history()) {
                throw e;
            }
            return ask(next, partition, kind, readTimeout, arguments);
        }
    }

    /// {@return whether the release of a node knows a kind of request}
    boolean knows(NodeId node, Kind kind) {
        return kind != Kind.STREAM_NAMES || context.peerMessages().knowsNewTypes(node);
    }

    /// {@return the read index that the replica finds} Blocks.
    ReadIndex readIndex(FetchedPartition partition, Level level, long deadlineNanos) {
        long nanos = Math.max(0, deadlineNanos - System.nanoTime());
        try {
            Remote remote = remoteOf(partition);
            ByteReader in =
                    ask(
                            remote,
                            partition,
                            Kind.READ_INDEX,
                            WATCH_TIMEOUT.plusNanos(nanos),
                            out -> {
                                out.varint(nanos);
                                write(level, out);
                            });
            takeStates(remote.node(), in, true);
            return new ReadIndex.UpTo(in.size(), in.zigzag(), FetchCodec.optionalEnd(in));
        } catch (RefusedException e) {
            return new ReadIndex.Refused(e.refusal());
        }
    }

    private static void write(Level level, ByteWriter out) {
        out.u8(level instanceof Level.Session ? 1 : 0);
        switch (level) {
            case Level.Session session -> out.zigzag(session.sequence());
            case Level.Linearizable(var key) ->
                    FetchCodec.optional(key, out, (present, _) -> out.string(present));
            case Level.LinearizableElsewhere _ ->
                    throw new IllegalArgumentException("not for reads: " + level);
        }
    }

    private Remote remoteOf(FetchedPartition partition) {
        Remote remote = partition.remote();
        if (remote == null || !remote.state().readable()) {
            throw new RefusedException(PartitionRefusals.unreadable(partition.id()));
        }
        return remote;
    }

    private ByteReader ask(
            Remote remote,
            FetchedPartition partition,
            Kind kind,
            Duration timeout,
            Consumer<ByteWriter> arguments) {
        return await(
                remote.node(),
                send(
                        remote.node(),
                        kind,
                        timeout,
                        out -> {
                            FetchCodec.partition(partition.id(), out);
                            out.varint(remote.state().history());
                            arguments.accept(out);
                        }));
    }

    private CompletableFuture<ByteReader> send(
            NodeId node, Kind kind, Duration timeout, Consumer<ByteWriter> arguments) {
        return requests.ask(
                node,
                timeout,
                out -> {
                    FetchCodec.kind(kind, out);
                    arguments.accept(out);
                });
    }

    private ByteReader await(NodeId node, CompletableFuture<ByteReader> answer) {
        try {
            ByteReader in = answer.join();
            if (in.flag()) {
                return in;
            }
            Error error = Error.parseFrom(in.rest());
            throw RefusedException.of(
                    error.getCode() == ErrorCode.UNRECOGNIZED
                            ? ErrorCode.NOT_READY
                            : error.getCode(),
                    "node " + node + ", which has the partition, says: " + error.getMessage(),
                    error.getMetadataMap());
        } catch (CompletionException | InvalidProtocolBufferException _) {
            silentAt.put(node, System.nanoTime());
            throw RefusedException.of(
                    ErrorCode.NOT_READY,
                    "node "
                            + node
                            + ", which has the partition, does not answer; try again, or ask another node");
        }
    }
}
