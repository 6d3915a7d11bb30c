package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.dispatch.EventFeed;
import io.ridgeline.engine.lineage.SlotSet;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.engine.state.Role;
import io.ridgeline.simulation.checker.KeyHistory;
import io.ridgeline.simulation.client.KeyClient;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.EventQueue;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.event.Slots;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Entry;
import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;

/// The simulated nodes with the real engine: it stores the stream of the groups, and feeds are
/// merges of its logs.
final class ReplicatedCluster implements GroupCluster {
    private final SimCluster cluster;
    private final SeededRandom random;
    private final KeyClient client;
    private final KeyHistory state;
    private final Map<StreamKey, KeyHistory> keys = new LinkedHashMap<>();
    private final List<StreamKey> streams;
    private final Map<UUID, ByteBuffer> sent = new HashMap<>();

    ReplicatedCluster(SimCluster cluster, SeededRandom random) {
        this.cluster = cluster;
        this.random = random;
        client = new KeyClient(cluster);
        state = key("groups");
        for (int left = random.between(2, 12); left > 0; left--) {
            KeyHistory key = key("s" + left);
            keys.put(key.stream(), key);
        }
        streams = List.copyOf(keys.keySet());
    }

    private KeyHistory key(String name) {
        PartitionId partition = random.pick(cluster.foundingPartitions());
        SlotSet slots = cluster.slotsOf(partition);
        return cluster.checker()
                .lineage()
                .key(
                        IntStream.iterate(0, i -> i + 1)
                                .mapToObj(i -> partition + "-" + name + "." + i)
                                .filter(key -> slots.contains(Slots.slotOf(key)))
                                .findFirst()
                                .orElseThrow());
    }

    private SimNode node(int index) {
        return cluster.nodes().get(index);
    }

    @Override
    public EventQueue queue() {
        return cluster.queue();
    }

    @Override
    public int nodes() {
        return cluster.nodes().size();
    }

    @Override
    public int process(int node) {
        return node(node).isUp() ? node(node).generation() : -1;
    }

    @Override
    public boolean isPaused(int node) {
        return node(node).isPaused();
    }

    @Override
    public boolean isCut(int from, int to) {
        return cluster.network().isCut(from, to);
    }

    @Override
    public long mandate(int index) {
        SimNode node = node(index);
        PartitionId partition = cluster.partitionsOf(state.name(), node).getLast();
        PartitionView view = node.published(partition);
        if (view == null || view.role() != Role.COORDINATING) {
            return 0;
        }
        // Groups need commit times, and only a log that has them closes a time (O12).
        if (node.closed(partition) == null) {
            node.requestClosing(node.clock().now());
            return 0;
        }
        return view.epoch();
    }

    @Override
    public long clock(int node) {
        return node(node).clock().now();
    }

    @Override
    public void raiseClock(int node, long ordinal) {
        node(node).clock().raise(ordinal);
    }

    @Override
    public EventFeed open(int node, long after) {
        return new MergeFeed(cluster, node(node), random, keys.keySet(), after);
    }

    @Override
    public long activity() {
        return queue().now();
    }

    @Override
    public void read(int node, LongConsumer reply) {
        client.read(node(node), state, seen -> reply.accept(seen.version() + 1));
    }

    @Override
    public void append(int node, long version, ByteBuffer event, Consumer<Boolean> reply) {
        // The entry stands for the event, which may be too large for the tiny buffers of some
        // plans.
        Transaction content = client.event(state);
        sent.put(content.firstEvent().id(), event);
        client.send(
                node(node),
                state.writeAfter(content, version - 1),
                result ->
                        queue().after(
                                        0,
                                        () ->
                                                reply.accept(
                                                        result instanceof AppendResult.Appended)));
    }

    @Override
    public List<ByteBuffer> stored() {
        return view(
                state,
                entry -> Objects.requireNonNull(sent.get(entry.transaction().firstEvent().id())));
    }

    @Override
    public List<StreamKey> streams() {
        return streams;
    }

    @Override
    public List<Long> ordinals(StreamKey stream) {
        return view(
                Objects.requireNonNull(keys.get(stream)),
                entry -> Ordinals.of(entry.partition(), entry.transaction(), 0));
    }

    private static <T> List<T> view(KeyHistory key, Function<Entry, T> value) {
        return new AbstractList<>() {
            @Override
            public T get(int version) {
                return value.apply(key.event(version));
            }

            @Override
            public int size() {
                return (int) key.lastVersion() + 1;
            }
        };
    }

    @Override
    public void produce(StreamKey stream) {
        KeyHistory key = Objects.requireNonNull(keys.get(stream));
        client.send(random.pick(cluster.nodes()), key.write(client.event(key)), _ -> {});
    }
}
