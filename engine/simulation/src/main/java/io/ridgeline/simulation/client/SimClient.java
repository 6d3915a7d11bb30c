package io.ridgeline.simulation.client;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ReadIndexRequest;
import io.ridgeline.engine.request.ReadIndexResult;
import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.cluster.ClientRequests;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.PartitionId;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A client that appends with all kinds of conditions, repeats appends with and without a reason,
/// competes with other clients for stream versions, and reads at all consistency levels.
public final class SimClient {
    private static final int TRIES_MAX = 6;

    private final SimCluster cluster;
    private final ClientRequests requests;
    private final SeededRandom random;
    private final AppendGenerator appends;
    private final ReadChecker reads;
    private final SortedMap<PartitionId, Integer> coordinators = new TreeMap<>();
    private final SortedMap<PartitionId, Long> lastSeen = new TreeMap<>();
    private int remaining;

    public SimClient(SimCluster cluster, ClientRequests requests, int number) {
        this.cluster = cluster;
        this.requests = requests;
        this.random = cluster.split("client", number);
        this.appends = new AppendGenerator(cluster, random);
        this.reads = new ReadChecker(cluster, random);
        this.remaining = cluster.plan().appendsPerClient();
        scheduleNext();
    }

    private void scheduleNext() {
        if (remaining > 0) {
            remaining--;
            long mean = cluster.plan().thinkNanos();
            cluster.queue().after(random.between(mean / 4, 2 * mean), this::act);
        }
    }

    private void act() {
        PartitionId partition = random.pick(cluster.partitions());
        int dice = random.between(0, 99);
        if (dice < 72) {
            tryAppend(appends.newOperation(partition), 0);
        } else if (dice < 80) {
            @Nullable Operation earlier = appends.earlier();
            tryAppend(earlier == null ? appends.newOperation(partition) : earlier, 0);
        } else if (dice < 84) {
            tryAppend(appends.withReusedIds(partition), TRIES_MAX);
        } else if (dice < 92) {
            readLinearizable(partition);
        } else if (dice < 96) {
            readSession(partition);
        } else {
            reads.readLocal(random.pick(cluster.replicasOf(partition)), partition);
        }
        // Clients pipeline their requests: they do not wait for an answer before the next one.
        scheduleNext();
    }

    private SimNode nodeFor(PartitionId partition) {
        @Nullable Integer known = coordinators.get(partition);
        return known != null && random.chance(0.8)
                ? cluster.nodes().get(known)
                : random.pick(cluster.nodes());
    }

    private void tryAppend(Operation operation, int tries) {
        SimNode node = nodeFor(operation.partition());
        long timeout = random.logUniform(100_000_000L, 3_000_000_000L);
        requests.append(
                node, operation, timeout, result -> onAnswer(node, operation, tries, result));
    }

    private void onAnswer(
            SimNode node, Operation operation, int tries, @Nullable AppendResult result) {
        PartitionId partition = operation.partition();
        switch (result) {
            case null -> coordinators.remove(partition);
            case AppendResult.Appended appended -> {
                coordinators.put(partition, node.index());
                lastSeen.merge(partition, appended.lastSequence(), Math::max);
            }
            case AppendResult.NotCoordinator other ->
                    rememberCoordinator(partition, other.coordinator());
            default -> {
                // Says nothing about the coordinator.
            }
        }
        boolean again =
                result == null
                        || switch (result.certainty()) {
                            case DECIDED -> false;
                            case NOTHING_HAPPENED -> random.chance(0.6);
                            case UNKNOWN -> random.chance(0.8);
                        };
        if (again && tries < TRIES_MAX) {
            long wait = random.logUniform(1_000_000L, 600_000_000L);
            cluster.queue().after(wait, () -> tryAppend(operation, tries + 1));
        }
    }

    private void rememberCoordinator(PartitionId partition, @Nullable NodeId coordinator) {
        if (coordinator == null) {
            coordinators.remove(partition);
        } else {
            coordinators.put(partition, Integer.parseInt(coordinator.name().substring(1)));
        }
    }

    private void readLinearizable(PartitionId partition) {
        SimNode node = nodeFor(partition);
        requests.readIndex(
                node,
                partition,
                new ReadIndexRequest.Level.Linearizable(),
                1_000_000_000L,
                result -> {
                    if (result instanceof ReadIndexResult.Ready ready) {
                        advanceSession(partition, ready.lastSequence());
                        reads.readRandomPage(
                                node, partition, ready.watermark().index(), ready.lastSequence());
                    } else if (result instanceof ReadIndexResult.NotCoordinator other) {
                        rememberCoordinator(partition, other.coordinator());
                    }
                });
    }

    private void readSession(PartitionId partition) {
        SimNode node = random.pick(cluster.replicasOf(partition));
        long atLeast = lastSeen.getOrDefault(partition, -1L);
        requests.readIndex(
                node,
                partition,
                new ReadIndexRequest.Level.Session(0, atLeast),
                2_000_000_000L,
                result -> {
                    if (result instanceof ReadIndexResult.Ready ready) {
                        if (ready.lastSequence() < atLeast) {
                            throw new Violation(
                                    "session reads never go back",
                                    "%s, partition %s: read up to sequence %d, but the client has already seen %d"
                                            .formatted(
                                                    node.incarnation(),
                                                    partition,
                                                    ready.lastSequence(),
                                                    atLeast));
                        }
                        cluster.checker()
                                .checkChosen(
                                        node.incarnation(),
                                        partition,
                                        ready.watermark(),
                                        node.storage());
                        advanceSession(partition, ready.lastSequence());
                        reads.readRandomPage(
                                node, partition, ready.watermark().index(), ready.lastSequence());
                    }
                });
    }

    private void advanceSession(PartitionId partition, long sequence) {
        lastSeen.merge(partition, sequence, Math::max);
    }
}
