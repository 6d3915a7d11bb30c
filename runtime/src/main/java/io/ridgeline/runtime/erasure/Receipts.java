package io.ridgeline.runtime.erasure;

import com.google.protobuf.InvalidProtocolBufferException;
import io.ridgeline.api.v1.ErasureReceipt;
import io.ridgeline.api.v1.NodeErasure;
import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.context.PeerRequests;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteReader;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.codec.MalformedDataException;
import io.ridgeline.spi.topology.Member;
import io.ridgeline.spi.transport.Lane;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Asks all nodes how far they have destroyed erased content, and answers for this one.
/// Thread-safe.
///
/// A request is a list of partitions, each with its history and the index of its last erasure. An
/// answer is a `NodeErasure`.
final class Receipts {
    private static final Duration TIMEOUT = Duration.ofSeconds(3);
    private static final Duration CLEAN_UP_INTERVAL = Duration.ofSeconds(5);

    private static final List<String> OUT_OF_REACH =
            List.of(
                    "the names of streams, partition keys and types, and the ids, times and lengths of events",
                    "ids that are derived from content and confirm a guess of it, as those of 'ridgeline import' without --id-secret-file",
                    "for an erasure by tag, events that were trimmed before, which other replicas may still have: erase those by stream or key, or with 'ridgeline backup scrub --tag'",
                    "snapshots that were stored after the erasure or under another context than their events, or whose events a node of release 0.3 has erased",
                    "free blocks of file systems and disks, snapshots of them, and swap space",
                    "PostgreSQL's WAL, its free space, and its own backups and standbys",
                    "the data folders of nodes that were removed while they were down",
                    "earlier backups, until 'ridgeline backup scrub', and all exports",
                    "other clusters that were restored from a backup, such as for a drill",
                    "topics of Kafka and receivers of webhooks",
                    "the copies and logs of applications");

    private record LastErasure(PartitionId partition, int history, long index) {}

    private final NodeContext context;
    private final Supplier<@Nullable RunningNode> running;
    private final String storage;
    private final PeerRequests<NodeErasure> requests;

    Receipts(NodeContext context, Supplier<@Nullable RunningNode> running, String storage) {
        this.context = context;
        this.running = running;
        this.storage = storage;
        requests =
                new PeerRequests<>(
                        context,
                        PeerMessageType.ERASURES,
                        Lane.CONTROL,
                        this::onRequest,
                        Receipts::decode);
    }

    void start() {
        context.threads()
                .timer("erasure")
                .repeat(CLEAN_UP_INTERVAL, CLEAN_UP_INTERVAL, this::cleanUp);
    }

    /// A removed log gets no erasures, so a cluster that has any destroys such logs completely,
    /// whether or not anybody asks for a receipt.
    private void cleanUp() {
        RunningNode node = running.get();
        if (node != null) {
            AtomicBoolean isRequested = new AtomicBoolean();
            node.loops()
                    .forEach(loop ->
                            loop.submit((shard, _) -> {
                                if (shard.hasErasures() && !isRequested.getAndSet(true)) {
                                    for (ShardLoop each : node.loops()) {
                                        CompletableFuture<Boolean> _ = each.eraseRemoved();
                                    }
                                }
                            }));
        }
    }

    /// {@return the receipt for the erasures in the logs of all partitions} Blocks.
    ErasureReceipt issue(List<LogView> logs) {
        long nowMicros = context.wallClock().micros();
        List<LastErasure> erasures =
                LogViews.map(
                                logs,
                                log ->
                                        log.lastErasure()
                                                .map(entry ->
                                                        new LastErasure(
                                                                log.partition().id(),
                                                                log.history(),
                                                                entry.index())))
                        .stream()
                        .flatMap(Optional::stream)
                        .toList();
        Set<NodeId> nodes = new TreeSet<>();
        Require.started(running.get()).members().stream().map(Member::node).forEach(nodes::add);
        logs.forEach(log -> nodes.addAll(log.partition().replicas()));
        List<CompletableFuture<NodeErasure>> answers =
                nodes.stream()
                        .map(node ->
                                requests.ask(node, TIMEOUT, out -> encode(erasures, out))
                                        .exceptionally(_ ->
                                                NodeErasure.newBuilder()
                                                        .setNode(node.name())
                                                        .setState(NodeErasure.State.UNREACHABLE)
                                                        .build()))
                        .toList();
        return ErasureReceipt.newBuilder()
                .setTimeMicros(nowMicros)
                .setCoversSnapshots(true)
                .addAllNodes(answers.stream().map(CompletableFuture::join).toList())
                .addAllOutOfReach(recoveries(logs))
                .addAllOutOfReach(OUT_OF_REACH)
                .build();
    }

    private static List<String> recoveries(List<LogView> logs) {
        List<PartitionId> recovered =
                logs.stream()
                        .filter(log -> log.history() > 0)
                        .map(log -> log.partition().id())
                        .toList();
        return recovered.isEmpty()
                ? List.of()
                : List.of(
                        "erasures that the partitions %s may have given up in a recovery, a repair or a start from a copy: repeat those from before it"
                                .formatted(recovered));
    }

    private static void encode(List<LastErasure> erasures, ByteWriter out) {
        out.varint(erasures.size());
        for (LastErasure each : erasures) {
            out.u32(each.partition.value());
            out.varint(each.history);
            out.varint(each.index);
        }
    }

    private PeerRequests.Answer onRequest(ByteReader in) {
        List<LastErasure> erasures = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            erasures.add(new LastErasure(new PartitionId(in.u32()), in.small(), in.size()));
        }
        return out -> {
            out.sized(ByteBuffer.wrap(localState(erasures).toByteArray()));
            return true;
        };
    }

    private static NodeErasure decode(NodeId from, ByteReader in) {
        try {
            return NodeErasure.parseFrom(in.raw(in.count(1)));
        } catch (InvalidProtocolBufferException e) {
            throw new MalformedDataException(
                    "the erasures of node " + from + ": " + e.getMessage());
        }
    }

    private NodeErasure localState(List<LastErasure> erasures) {
        NodeErasure.Builder state =
                NodeErasure.newBuilder().setNode(context.self().name()).setStorage(storage);
        List<ShardLoop> loops = Require.started(running.get()).loops();
        if (erasures.isEmpty()) {
            return state.setState(NodeErasure.State.FINISHED).build();
        } else if (!loops.stream().allMatch(ShardLoop::canErase)) {
            return state.setState(NodeErasure.State.UNSUPPORTED).build();
        }
        boolean isClean = true;
        Set<PartitionId> pending = new TreeSet<>();
        try {
            for (ShardLoop loop : loops) {
                // In this order, since a replica may be removed in between.
                pending.addAll(await(pendingIn(loop, erasures)));
                isClean &= await(loop.eraseRemoved());
            }
        } catch (CompletionException _) {
            isClean = false;
        }
        pending.forEach(partition -> state.addPendingPartitions(partition.value()));
        return state.setState(
                        isClean && pending.isEmpty()
                                ? NodeErasure.State.FINISHED
                                : NodeErasure.State.PENDING)
                .build();
    }

    private static CompletableFuture<List<PartitionId>> pendingIn(
            ShardLoop loop, List<LastErasure> erasures) {
        return loop.ask(shard ->
                erasures.stream()
                        .filter(each ->
                                shard.hasErasedContent(each.partition, each.history, each.index))
                        .map(LastErasure::partition)
                        .toList());
    }

    private static <T> T await(CompletableFuture<T> answer) {
        return answer.orTimeout(TIMEOUT.toMillis() / 2, TimeUnit.MILLISECONDS).join();
    }
}
