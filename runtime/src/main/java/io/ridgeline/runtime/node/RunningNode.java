package io.ridgeline.runtime.node;

import io.ridgeline.runtime.access.DelegatedLogins;
import io.ridgeline.runtime.backup.TimeMarks;
import io.ridgeline.runtime.cluster.ClockOffsets;
import io.ridgeline.runtime.cluster.Peers;
import io.ridgeline.runtime.layout.LayoutService;
import io.ridgeline.runtime.shard.PartitionTable;
import io.ridgeline.runtime.shard.ShardLoop;
import io.ridgeline.spi.Incarnation;
import io.ridgeline.spi.Meter;
import io.ridgeline.spi.Metered;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.ProtocolVersions;
import io.ridgeline.spi.config.ConfigurationException;
import io.ridgeline.spi.storage.EventStorage;
import io.ridgeline.spi.topology.Member;
import io.ridgeline.spi.topology.Topology;
import io.ridgeline.spi.transport.Credentials;
import io.ridgeline.spi.transport.Lane;
import io.ridgeline.spi.transport.Transport;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// The state of a node from the end of its start until it stops. Thread-safe.
public final class RunningNode {
    private final Incarnation self;
    private final String clusterId;
    private final EventStorage storage;
    private final Topology topology;
    private final Transport transport;
    private final DelegatedLogins delegatedLogins;
    private final Peers peers;
    private final PeerMessageDispatcher dispatcher;
    private final List<ShardLoop> loops;
    private final PartitionTable partitions;
    private final LayoutService layouts;
    private final TimeMarks timeMarks;

    RunningNode(
            Incarnation self,
            EventStorage storage,
            Topology topology,
            Transport transport,
            Optional<Credentials> credentials,
            Peers peers,
            PeerMessageDispatcher dispatcher,
            List<ShardLoop> loops,
            PartitionTable partitions,
            LayoutService layouts,
            TimeMarks timeMarks) {
        this.timeMarks = timeMarks;
        this.layouts = layouts;
        this.self = self;
        this.storage = storage;
        this.topology = topology;
        this.transport = transport;
        this.peers = peers;
        this.dispatcher = dispatcher;
        this.loops = List.copyOf(loops);
        this.partitions = partitions;
        // Every call needs it as text.
        clusterId = partitions.clusterId().toString();
        delegatedLogins =
                new DelegatedLogins(
                        clusterId,
                        credentials.orElse(null),
                        identity ->
                                members().stream()
                                        .anyMatch(each -> each.identity().equals(identity)),
                        InstantSource.system());
    }

    /// {@return the id of the cluster, a UUID}
    public String clusterId() {
        return clusterId;
    }

    /// {@return the tokens with which members vouch for client certificates}
    public DelegatedLogins delegatedLogins() {
        return delegatedLogins;
    }

    /// {@return all partitions of the cluster}
    public PartitionTable partitions() {
        return partitions;
    }

    /// {@return the layout of the cluster, and its changes}
    public LayoutService layouts() {
        return layouts;
    }

    /// {@return the time marks of this node}
    public TimeMarks timeMarks() {
        return timeMarks;
    }

    /// {@return the loops, one for each bucket}
    public List<ShardLoop> loops() {
        return loops;
    }

    /// {@return the members of the cluster that the topology plugin knows, except those that were
    /// removed and have stopped}
    public List<Member> members() {
        Set<NodeId> gone = new HashSet<>(layouts.current().removed());
        gone.removeIf(node -> node.equals(self.node()) || isConnected(node));
        return topology.view().members().stream()
                .filter(each -> !gone.contains(each.node()))
                .toList();
    }

    /// {@return the address at which clients reach a node, as host:port; empty if unknown}
    public String clientAddress(NodeId node) {
        return peers.clientAddress(node);
    }

    /// {@return when a member started, in milliseconds since 1970, as the member itself or else the
    /// topology plugin says; 0 if unknown}
    public long startedAtMillis(Member member) {
        return peers.hello(member.node())
                .map(hello -> hello.run().startedAt())
                .orElse(member.startedAt());
    }

    /// {@return the protocol versions of a member, as the member itself or else the topology plugin
    /// says; empty if unknown}
    public Optional<ProtocolVersions> protocolVersions(Member member) {
        return protocolVersions(member.node()).or(() -> Optional.ofNullable(member.versions()));
    }

    /// {@return the protocol versions of a node, as the node itself says; empty if unknown}
    public Optional<ProtocolVersions> protocolVersions(NodeId node) {
        return peers.versions(node);
    }

    /// {@return the number of other nodes that this node is connected to}
    public int connectedNodes() {
        return dispatcher.connected().size();
    }

    /// {@return whether there is a connection to another node}
    public boolean isConnected(NodeId node) {
        return dispatcher.connected().contains(node);
    }

    /// {@return the meters of the transport plugin}
    public List<Meter> transportMeters() {
        return meters(transport);
    }

    /// {@return the meters of the topology plugin}
    public List<Meter> topologyMeters() {
        return meters(topology);
    }

    private static List<Meter> meters(Object plugin) {
        return plugin instanceof Metered metered ? metered.meters() : List.of();
    }

    /// {@return the offsets of the clocks of other nodes}
    public ClockOffsets clocks() {
        return dispatcher.clocks();
    }

    /// {@return the incarnation of this node}
    public Incarnation self() {
        return self;
    }

    /// {@return false if the message to another node was dropped}
    boolean sendBulk(NodeId to, ByteBuffer message) {
        boolean accepted = transport.send(to, Lane.BULK, message);
        transport.flush();
        return accepted;
    }

    /// Sets the receiver for messages of the schema registry.
    void onSchemaMessage(BiConsumer<NodeId, ByteBuffer> receiver) {
        dispatcher.onSchemaMessage(receiver);
    }

    /// Registers an action for the case that more than half of the members reject this node. Runs
    /// it at once if they already do.
    void onRejected(Consumer<ConfigurationException> action) {
        peers.onRejected(action);
    }

    /// Finishes the writes in progress and ends all loops.
    ///
    /// @return whether all loops ended within the grace period
    boolean stopLoops(Duration grace) {
        layouts.close();
        timeMarks.close();
        loops.forEach(loop -> loop.stop(grace.toNanos()));
        // A loop ends by itself after the grace period, unless a stalled disk blocks it.
        long deadline = System.nanoTime() + grace.toNanos() + TimeUnit.SECONDS.toNanos(1);
        boolean ended = true;
        try {
            for (ShardLoop loop : loops) {
                ended &= loop.awaitEnd(deadline - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
        return ended;
    }

    /// Closes the connections and the storage.
    void close() {
        transport.close();
        topology.close();
        storage.close();
    }
}
