package io.ridgeline.client.internal;

import io.ridgeline.api.v1.GetRoutingResponse;
import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.api.v1.MemberStatus;
import io.ridgeline.api.v1.PartitionCoordinator;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Outcome;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The known servers, and the choice of one for each request. Starts with the addresses that the
/// user gave, and learns the others from answers. Thread-safe.
public final class Nodes {
    /// Far above the size of a cluster; wrong answers must not fill the memory.
    private static final int COUNT_MAX = 256;

    private static final int FAILURES_BEFORE_LAST_RESORT = 4;
    private static final long IN_ORDER_NANOS = TimeUnit.SECONDS.toNanos(5);

    private static final System.Logger LOG = System.getLogger(Nodes.class.getName());

    private final CopyOnWriteArrayList<Node> nodes = new CopyOnWriteArrayList<>();
    private final Function<String, Node> factory;

    /// The addresses that the user gave, see [#canonical].
    private final Set<String> givenAddresses = new HashSet<>();

    private final PartitionBackoff partitionBackoff = new PartitionBackoff();
    private final Set<String> wrongAddresses = ConcurrentHashMap.newKeySet();

    /// The partitions that answers have named, which the map may lack after a split or merge.
    private final Set<Integer> namedPartitions = ConcurrentHashMap.newKeySet();

    private volatile ClusterMap map = ClusterMap.UNKNOWN;
    private volatile int preferred;
    private volatile long inOrderUntilNanos = System.nanoTime();
    private volatile boolean closed;

    public Nodes(List<String> addresses, Function<String, Node> factory) {
        this.factory = factory;
        for (String address : addresses) {
            byAddress(address, factory);
            givenAddresses.add(canonical(address));
        }
        if (nodes.isEmpty()) {
            throw new IllegalArgumentException("no server given");
        }
    }

    /// {@return whether the user has named a node}
    boolean isGiven(Node node) {
        return givenAddresses.contains(canonical(node.address));
    }

    /// A node on this machine advertises the number, and its user writes the name.
    private static String canonical(String address) {
        return address.startsWith("localhost:")
                ? "127.0.0.1" + address.substring(address.indexOf(':'))
                : address;
    }

    public List<Node> all() {
        return nodes;
    }

    /// {@return the latest map of the cluster}
    public ClusterMap map() {
        return map;
    }

    /// Notes a partition that an answer has named.
    void notePartition(int partition) {
        namedPartitions.add(partition);
    }

    /// {@return all partitions that are known to exist, even if the map lacks them}
    SortedSet<Integer> partitions() {
        SortedSet<Integer> all = map.partitions();
        all.addAll(namedPartitions);
        return all;
    }

    /// {@return whether a node has denied a partition that exists} It has not learned of a split or
    /// merge yet.
    boolean isBehind(Failure failure) {
        Integer partition = failure.code() == ErrorCode.NOT_FOUND ? failure.partition() : null;
        return partition != null && partitions().contains(partition);
    }

    private synchronized void update(UnaryOperator<ClusterMap> change) {
        map = change.apply(map);
    }

    /// {@return a usable node for writes to a slot, preferably its coordinator; null if all nodes
    /// are backing off}
    ///
    /// @param failures the number of failed attempts of the request
    @Nullable Node forSlot(int slot, int failures, long nowNanos) {
        Node coordinator = map.coordinatorOf(slot);
        if (coordinator != null
                && !shuns(coordinator, failures)
                && nanosUntilUsable(coordinator, slot, nowNanos) == 0) {
            return coordinator;
        }
        Node any = any(failures, nowNanos);
        if (any == null || nanosUntilUsable(any, slot, nowNanos) == 0) {
            return any;
        }
        return first(nodes, 0, failures, node -> nanosUntilUsable(node, slot, nowNanos) == 0);
    }

    /// {@return the first suitable node from a place on, and a shunned one only if there is no
    /// other}
    static @Nullable Node first(
            List<Node> candidates, int place, int failures, Predicate<Node> isSuitable) {
        Node lastResort = null;
        int count = candidates.size();
        for (int i = 0; i < count; i++) {
            Node node = candidates.get((place + i) % count);
            if (isSuitable.test(node)) {
                if (!shuns(node, failures)) {
                    return node;
                }
                lastResort = lastResort == null ? node : lastResort;
            }
        }
        return lastResort;
    }

    /// A request that keeps failing elsewhere may need a shunned node.
    static boolean shuns(Node node, int failures) {
        return node.isShunned() && failures < FAILURES_BEFORE_LAST_RESORT;
    }

    /// Sends no writes for the slot's partition to a node for a while, because it cannot reach the
    /// coordinator. It still gets all other writes.
    ///
    /// @param partition as the node named it; null if it did not
    void backOff(Node node, int slot, @Nullable Integer partition, long nowNanos, long nanos) {
        partitionBackoff.start(
                node, slot, partition == null ? map.partitionOf(slot) : partition, nowNanos, nanos);
        update(current -> current.withoutCoordinatorOfSlot(slot, node));
    }

    /// {@return a usable node; null if all nodes are backing off}
    @Nullable Node any(long nowNanos) {
        return any(0, nowNanos);
    }

    /// {@return a usable node for a request with a number of failed attempts; null if all nodes are
    /// backing off}
    @Nullable Node any(int failures, long nowNanos) {
        if (failures >= FAILURES_BEFORE_LAST_RESORT && nodes.stream().anyMatch(Node::isShunned)) {
            // Other requests keep moving the preference past the shunned nodes.
            return first(nodes, failures, failures, each -> each.isUsable(nowNanos));
        }
        int place = preferred;
        Node node = first(nodes, place, failures, each -> each.isUsable(nowNanos));
        if (node != null && node != nodes.get(place)) {
            return prefer(node, nodes.get(place), nowNanos);
        }
        return node;
    }

    /// Replaces the preferred node with the main coordinator, which forwards nothing, and is not
    /// the node that has just been restarted. After that the order decides for a while, so that a
    /// request that keeps failing reaches all nodes.
    ///
    /// @param next the next node in the order
    private Node prefer(Node next, Node left, long nowNanos) {
        Node coordinator = nowNanos - inOrderUntilNanos < 0 ? null : map.mainCoordinator();
        Node chosen = next;
        if (coordinator != null
                && coordinator != left
                && !coordinator.isShunned()
                && coordinator.isUsable(nowNanos)) {
            chosen = coordinator;
            inOrderUntilNanos = nowNanos + IN_ORDER_NANOS;
        }
        preferred = nodes.indexOf(chosen);
        return chosen;
    }

    /// Sends the requests that any node can serve to this one from now on.
    void use(Node node) {
        preferred = nodes.indexOf(node);
    }

    /// {@return whether a node is much farther away than the one that gets other requests}
    boolean isFar(Node node) {
        return node.isMuchFartherThan(nodes.get(preferred));
    }

    /// Prefers another node for the next requests, because this one answered but cannot serve.
    void avoid(Node node) {
        node.suspect();
        int place = nodes.indexOf(node);
        if (place == preferred) {
            prefer(nodes.get((place + 1) % nodes.size()), node, System.nanoTime());
        }
    }

    /// {@return the time until some node is usable}
    long nanosUntilUsable(long nowNanos) {
        long soonest = Long.MAX_VALUE;
        for (Node node : nodes) {
            soonest = Math.min(soonest, node.nanosUntilUsable(nowNanos));
        }
        return soonest;
    }

    /// {@return the time until some node is usable for writes to a slot}
    long nanosUntilUsable(int slot, long nowNanos) {
        long soonest = Long.MAX_VALUE;
        for (Node node : nodes) {
            soonest = Math.min(soonest, nanosUntilUsable(node, slot, nowNanos));
        }
        return soonest;
    }

    private long nanosUntilUsable(Node node, int slot, long nowNanos) {
        return Math.max(
                node.nanosUntilUsable(nowNanos),
                partitionBackoff.nanosLeft(node, slot, map.partitionOf(slot), nowNanos));
    }

    boolean allUnreachable() {
        for (Node node : nodes) {
            if (!node.isUnreachable()) {
                return false;
            }
        }
        return true;
    }

    /// {@return the failure that waiting cannot fix; null if waiting can help}
    ///
    /// @param failFast whether to give up as soon as no server accepts a connection
    @Nullable Failure hopeless(boolean failFast) {
        long now = System.nanoTime();
        if (nodes.stream().allMatch(node -> node.isElsewhere(now))) {
            return Failure.of(
                    ErrorCode.WRONG_CLUSTER,
                    Outcome.NOTHING_HAPPENED,
                    problems()
                            + "; none of the addresses leads to this client's cluster any more:"
                            + " check them, and create a new client if the cluster was set up"
                            + " again");
        }
        return failFast && allUnreachable() ? unreachable() : null;
    }

    /// {@return the failure of a call that reaches no server}
    Failure unreachable() {
        return Failure.of(ErrorCode.UNAVAILABLE, Outcome.NOTHING_HAPPENED, problems());
    }

    private String problems() {
        return String.join("; ", nodes.stream().map(Node::problem).toList());
    }

    /// Forgets everything about the cluster, except its addresses.
    void reset() {
        update(current -> ClusterMap.UNKNOWN);
        namedPartitions.clear();
        partitionBackoff.clear();
        nodes.forEach(Node::reset);
    }

    public boolean isClosed() {
        return closed;
    }

    public void close() {
        closed = true;
        nodes.forEach(it -> it.channel.shutdownNow());
    }

    /// Sends writes to a slot's partition to a node from now on.
    void route(int slot, Node node) {
        update(current -> current.withCoordinatorOfSlot(slot, node));
    }

    /// Sends writes to a node only after a server has named it as a coordinator again.
    void unroute(Node node) {
        update(current -> current.withoutCoordinator(node));
    }

    /// Learns the coordinator of a partition from an answer.
    ///
    /// @return false if the answer lacks an address, or the map lacks the partition
    public boolean learn(PartitionCoordinator coordinator) {
        Node node = coordinator.getAddress().isEmpty() ? null : at(coordinator.getAddress());
        if (node == null) {
            return false;
        }
        update(current ->
                current.withNode(coordinator.getNode(), node)
                        .withCoordinator(coordinator.getPartition(), node));
        return map.contains(coordinator.getPartition());
    }

    /// Learns the map of the cluster.
    public void learn(GetRoutingResponse routing) {
        try {
            update(current -> current.with(routing, this::at));
        } catch (IllegalArgumentException e) {
            // The old map still works: servers forward requests that reach the wrong node.
            LOG.log(System.Logger.Level.DEBUG, "ignored a map without all slots", e);
        }
    }

    /// Learns the addresses of the nodes.
    public void learn(GetStatusResponse status) {
        for (MemberStatus member : status.getMembersList()) {
            Node node = member.getClientAddress().isEmpty() ? null : at(member.getClientAddress());
            if (node != null) {
                update(current -> current.withNode(member.getNode(), node));
            }
        }
    }

    /// {@return the node at an address that a server advertises; null if the address is invalid, or
    /// too many nodes are known}
    @Nullable Node at(String address) {
        return byAddress(
                address,
                given -> {
                    try {
                        return factory.apply(given);
                    } catch (IllegalArgumentException e) {
                        if (wrongAddresses.size() < COUNT_MAX && wrongAddresses.add(given)) {
                            LOG.log(
                                    System.Logger.Level.WARNING,
                                    "a server advertises an invalid address; check its"
                                            + " ridgeline.advertise: {0}",
                                    e.getMessage());
                        }
                        return null;
                    }
                });
    }

    private synchronized @Nullable Node byAddress(
            String address, Function<String, ? extends @Nullable Node> connect) {
        for (Node node : nodes) {
            if (node.address.equals(address)) {
                return node;
            }
        }
        if (nodes.size() >= COUNT_MAX) {
            return null;
        }
        Node node = connect.apply(address);
        if (node != null) {
            nodes.add(node);
        }
        return node;
    }
}
