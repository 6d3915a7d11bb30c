package io.ridgeline.client.internal;

import io.grpc.CallOptions;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Chooses the node for each attempt of one request: a replica of the requested partition if the
/// replicas are known, the coordinator for a command, or else any node. For one thread at a time.
public final class NodeSelector {
    private static final long FAILURES_EXPIRE_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Nodes nodes;
    private final Supplier<List<Node>> replicas;
    private final Runnable onWrongNode;
    private final Needed needed;

    /// The nodes that were asked and were not the coordinator.
    private final Set<Node> others = new HashSet<>();

    /// The nodes that a refusal named, or all nodes after a refusal that concerns only one node and
    /// this request.
    private List<Node> named = List.of();

    /// The index of the next replica to try. Starts at random, to spread the load.
    private int turn = ThreadLocalRandom.current().nextInt(Integer.MAX_VALUE / 2);

    private boolean fetches;
    private boolean anyFailed;

    /// A refused read says nothing about the route of writes.
    private boolean isRead;

    private int failures;
    private long failedAtNanos;

    /// The node for the first attempt, if it is usable; null for none in particular.
    private @Nullable Node preferred;

    /// What it takes to answer a request.
    private enum Needed {
        /// One node that holds the requested partitions.
        ONE_NODE,
        /// Any node, but no second one after an unknown outcome.
        ONE_ATTEMPT,
        /// One node that holds all partitions, or reaches those that it lacks.
        ALL_PARTITIONS,
        /// The coordinator of the partition.
        COORDINATOR,
        /// The coordinator, for a command whose `NOT_FOUND` can be about an event.
        COORDINATOR_OF_EVENT
    }

    private NodeSelector(
            Nodes nodes, Supplier<List<Node>> replicas, Runnable onWrongNode, Needed needed) {
        this.nodes = nodes;
        this.replicas = replicas;
        this.onWrongNode = onWrongNode;
        this.needed = needed;
    }

    /// {@return a selector for a request that any node can answer}
    public static NodeSelector any(Nodes nodes) {
        return new NodeSelector(nodes, List::of, () -> {}, Needed.ONE_NODE);
    }

    /// {@return a selector for a page of the list of streams, which needs a read index of each
    /// partition}
    public static NodeSelector forListing(Nodes nodes) {
        ClusterMap map = nodes.map();
        return any(nodes).preferring(map.needsSeveralNodes() ? null : map.mainCoordinator());
    }

    /// {@return a selector for a read of all partitions} The node fetches those that it lacks.
    static NodeSelector forMerge(Nodes nodes, Runnable refresh) {
        NodeSelector selector = forLookup(nodes, refresh);
        selector.fetches = true;
        return selector;
    }

    /// {@return a selector for a search of all partitions} It lets the node fetch only once that
    /// turns out to be needed, since such a request cannot use the shared call.
    static NodeSelector forLookup(Nodes nodes, Runnable refresh) {
        NodeSelector selector = new NodeSelector(nodes, List::of, refresh, Needed.ALL_PARTITIONS);
        selector.fetches = nodes.map().needsSeveralNodes();
        return selector;
    }

    /// {@return a selector for a command that any node can take, and that must not be repeated if
    /// it may have taken effect}
    public static NodeSelector once(Nodes nodes) {
        return new NodeSelector(nodes, List::of, () -> {}, Needed.ONE_ATTEMPT);
    }

    /// {@return a selector for a write that any node can take} It begins with the coordinator of
    /// the key, which need not forward it.
    public static NodeSelector forWrite(Nodes nodes, Runnable refresh, String partitionKey) {
        NodeSelector selector = any(nodes);
        selector.preferred = nodes.map().coordinatorOf(Slots.slotOf(partitionKey));
        if (selector.preferred == null) {
            refresh.run();
        }
        return selector;
    }

    /// {@return a selector for a request that only the coordinator of a partition can answer}
    ///
    /// It begins with any node, whose refusal names the coordinator.
    public static NodeSelector coordinator(Nodes nodes) {
        return new NodeSelector(nodes, List::of, () -> {}, Needed.COORDINATOR);
    }

    /// {@return a selector like [#coordinator], for a command about an event that may not exist}
    public static NodeSelector coordinatorOfEvent(Nodes nodes) {
        return new NodeSelector(nodes, List::of, () -> {}, Needed.COORDINATOR_OF_EVENT);
    }

    /// {@return a selector for a request about a partition key of a slot}
    static NodeSelector ofSlot(Nodes nodes, Runnable refresh, int slot) {
        return new NodeSelector(
                nodes,
                () -> {
                    Integer partition = nodes.map().partitionOf(slot);
                    return partition == null ? List.of() : replicas(nodes.map(), partition);
                },
                refresh,
                Needed.ONE_NODE);
    }

    /// Begins with the coordinator of a read's partition, which another node would have to ask or
    /// wait for. Only a server that the user has named qualifies, since others may be out of reach.
    /// One in another region does not: it would have to ask a third node in its turn.
    ///
    /// @param coordinator null if it is unknown
    NodeSelector preferring(@Nullable Node coordinator) {
        preferred =
                coordinator != null && nodes.isGiven(coordinator) && !nodes.isFar(coordinator)
                        ? coordinator
                        : null;
        isRead = true;
        return this;
    }

    /// {@return a selector for a request about a partition}
    static NodeSelector ofPartition(Nodes nodes, Runnable refresh, int partition) {
        return new NodeSelector(
                nodes, () -> replicas(nodes.map(), partition), refresh, Needed.ONE_NODE);
    }

    /// While one node holds everything, the server that the user named is as good as any, and may
    /// be the nearest.
    private static List<Node> replicas(ClusterMap map, int partition) {
        return map.needsSeveralNodes() ? map.replicasOf(partition) : List.of();
    }

    /// {@return the node for the next attempt; null if all nodes are backing off}
    @Nullable Node next(long nowNanos) {
        // A subscription keeps its selector, and its earlier failures are long over.
        failures = nowNanos - failedAtNanos > FAILURES_EXPIRE_NANOS ? 0 : failures;
        if (preferred != null && preferred.isUsable(nowNanos) && !preferred.isShunned()) {
            return preferred;
        }
        List<Node> holding = holding();
        Node any = nodes.any(failures, nowNanos);
        if (holding.isEmpty() || (!anyFailed && any != null && holding.contains(any))) {
            return any;
        }
        Node holder =
                anyFailed
                        ? null
                        : Nodes.first(
                                holding,
                                turn,
                                failures,
                                node ->
                                        node.isUsable(nowNanos)
                                                && !nodes.isFar(node)
                                                && !node.isShunned());
        if (holder == null) {
            holder = Nodes.first(holding, turn, failures, node -> node.isUsable(nowNanos));
        }
        // The replicas may be reachable at the addresses that the user gave.
        return holder == null ? any : holder;
    }

    /// {@return whether the node of the next attempt may fetch the partitions that it lacks}
    boolean fetches() {
        return fetches;
    }

    /// {@return the options for the call of the next attempt}
    CallOptions callOptions() {
        return fetches ? LocalOnly.FETCHING : CallOptions.DEFAULT;
    }

    private List<Node> holding() {
        return named.isEmpty() ? replicas.get() : named;
    }

    /// {@return whether another attempt may succeed}
    boolean mayRetry(Failure failure) {
        if (needed == Needed.ONE_ATTEMPT) {
            return failure.isTransient() && failure.outcome() != Outcome.UNKNOWN;
        } else if (nodes.isBehind(failure)) {
            return needed != Needed.COORDINATOR_OF_EVENT;
        }
        return failure.isTransient();
    }

    /// Takes note of a failed attempt.
    ///
    /// @return whether the next attempt needs no pause, as after a refusal that named other nodes
    boolean failed(Node node, Failure failure) {
        failures++;
        failedAtNanos = System.nanoTime();
        if (node == preferred && !isRead && failure.code() != ErrorCode.LOCKED) {
            nodes.unroute(node);
        }
        preferred = null;
        if (needed == Needed.ALL_PARTITIONS) {
            if (failure.code() != ErrorCode.UNAVAILABLE) {
                // The client may know only this node.
                onWrongNode.run();
            }
            if (failure.code() == ErrorCode.NOT_REPLICA && !fetches) {
                fetches = true;
                return true;
            }
            // The replicas that a refusal names may be the nodes that are cut off, so all nodes
            // take turns.
        } else if (failure.code() == ErrorCode.NOT_REPLICA) {
            onWrongNode.run();
            List<Node> holders = named(failure, "replica_addresses");
            if (!holders.isEmpty()) {
                boolean isNew = !holders.equals(named);
                named = holders;
                return isNew;
            }
        } else if ((needed == Needed.COORDINATOR || needed == Needed.COORDINATOR_OF_EVENT)
                && failure.code() == ErrorCode.NOT_COORDINATOR) {
            others.add(node);
            List<Node> before = named;
            named = named(failure, "coordinator_address");
            if (!named.isEmpty()) {
                // During a takeover, two nodes may name each other. The coordinator may also be out
                // of reach, and another node names it again.
                return !others.containsAll(named) && !named.equals(before);
            }
        }
        if (failure.code() != ErrorCode.CIRCUIT_OPEN) {
            nodes.avoid(node);
        } else if (holding().isEmpty()) {
            // The node cannot reach one coordinator, but can still serve other requests.
            named = List.copyOf(nodes.all());
        }
        anyFailed = true;
        turn = holding().indexOf(node) + 1;
        return false;
    }

    /// {@return the nodes at the addresses in a detail of a refusal, separated by commas}
    private List<Node> named(Failure refusal, String detail) {
        List<Node> found = new ArrayList<>();
        for (String address : refusal.details().getOrDefault(detail, "").split(",", -1)) {
            Node node = address.isEmpty() ? null : nodes.at(address);
            if (node != null) {
                found.add(node);
            }
        }
        return found;
    }
}
