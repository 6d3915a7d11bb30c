package io.ridgeline.runtime.read.fetch;

import io.ridgeline.runtime.cluster.PeerMessageType;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.log.ConfirmedLog;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.thread.TimerThread;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.codec.ByteWriter;
import io.ridgeline.spi.storage.StorageException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/// Sends the states of this node's partitions to the nodes that fetch from them, whenever they
/// change. A lost message is made up for by the next renewal. Thread-safe.
final class ViewPublisher {
    /// The time for which a node is told without a renewal.
    private static final long LEASE_NANOS = TimeUnit.SECONDS.toNanos(3);

    private final NodeContext context;
    private final TimerThread sender;

    /// The nodes that watch each partition, with the end of their leases.
    private final Map<Partition, Map<NodeId, Long>> watchers = new ConcurrentHashMap<>();

    private final Set<Partition> changed = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isScheduled = new AtomicBoolean();

    ViewPublisher(NodeContext context) {
        this.context = context;
        sender = context.threads().timer("views");
    }

    /// Writes the states of those partitions that can be read here, and sends their changes.
    void watch(NodeId node, List<PartitionId> ids, ByteWriter out) {
        PartitionTable table = context.partitions();
        List<Partition> served =
                ids.stream()
                        .flatMap(id -> Stream.ofNullable(table.get(id)))
                        .filter(each ->
                                each.hasBegun()
                                        && each.servesReads()
                                        && each.published().readable())
                        .toList();
        long until = System.nanoTime() + LEASE_NANOS;
        served.forEach(each ->
                watchers.computeIfAbsent(each, _ -> new ConcurrentHashMap<>()).put(node, until));
        write(served, out);
    }

    /// Writes states, and then the clock, which is at or above the times of their events.
    void write(List<Partition> partitions, ByteWriter out) {
        FetchCodec.list(
                partitions,
                out,
                (partition, _) -> {
                    FetchCodec.partition(partition.id(), out);
                    FetchCodec.view(partition.published(), out);
                    out.u8(mayHaveTrims(partition) ? 1 : 0);
                });
        out.u64(context.time().clock().latest());
    }

    private static boolean mayHaveTrims(Partition partition) {
        try {
            return ConfirmedLog.published(partition).mayHaveTrims();
        } catch (RefusedException | StorageException _) {
            // It has just moved away, or cannot be read.
            return true;
        }
    }

    /// Called on the thread of the partition's shard.
    void onPublished(Partition partition) {
        Map<NodeId, Long> nodes = watchers.get(partition);
        if (nodes != null
                && !nodes.isEmpty()
                && changed.add(partition)
                && isScheduled.compareAndSet(false, true)) {
            sender.schedule(Duration.ZERO, this::sendChanges);
        }
    }

    private void sendChanges() {
        isScheduled.set(false);
        long now = System.nanoTime();
        Map<NodeId, List<Partition>> byNode = new HashMap<>();
        for (Partition partition : List.copyOf(changed)) {
            changed.remove(partition);
            Map<NodeId, Long> nodes = Objects.requireNonNull(watchers.get(partition));
            nodes.values().removeIf(until -> now - until > 0);
            nodes.keySet()
                    .forEach(node ->
                            byNode.computeIfAbsent(node, _ -> new ArrayList<>()).add(partition));
        }
        byNode.forEach((node, partitions) -> {
            ByteWriter out = PeerMessageType.VIEWS.begin(256);
            write(partitions, out);
            context.peerMessages().send(node, out.finish());
        });
    }
}
