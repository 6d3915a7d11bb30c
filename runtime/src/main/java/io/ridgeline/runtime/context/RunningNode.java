package io.ridgeline.runtime.context;

import io.ridgeline.runtime.cluster.FoundingMember;
import io.ridgeline.runtime.cluster.Peers;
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
import io.ridgeline.spi.transport.Transport;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// The state of a node from the end of its start until it stops. Thread-safe.
///
/// @param storage for the values that a node keeps outside its logs
/// @param connected the other nodes that this one is connected to
/// @param loops one for each bucket
/// @param partitions all partitions of the cluster
public record RunningNode(
        Incarnation self,
        EventStorage storage,
        Topology topology,
        Transport transport,
        Peers peers,
        Supplier<List<NodeId>> connected,
        List<ShardLoop> loops,
        PartitionTable partitions) {

    public RunningNode {
        loops = List.copyOf(loops);
    }

    /// {@return the id of the cluster, a UUID}
    public String clusterId() {
        return partitions.clusterIdText();
    }

    /// {@return the members of the cluster that the topology plugin knows, except those that were
    /// removed and have stopped}
    public List<Member> members() {
        return topology.view().members().stream()
                .filter(each -> !peers.isRemoved(each.node()) || isReachable(each.node()))
                .toList();
    }

    /// {@return the zone of each of the [#members], as its label says; empty for one without}
    public Map<NodeId, String> zones() {
        return members().stream()
                .collect(
                        Collectors.toMap(
                                Member::node,
                                each -> each.labels().getOrDefault(FoundingMember.ZONE, "")));
    }

    /// {@return the members that this node is connected to, and itself}
    public List<Member> reachableMembers() {
        return topology.view().members().stream().filter(each -> isReachable(each.node())).toList();
    }

    /// {@return the partitions that take no writes as far as this node knows}
    public List<Integer> partitionsWithoutQuorum() {
        return partitions.all().stream()
                .filter(each ->
                        each.hasBegun()
                                && (each.coordinator() == null
                                        || !each.hasWriteQuorum(this::isReachable)))
                .map(each -> each.id().value())
                .toList();
    }

    private boolean isReachable(NodeId node) {
        return node.equals(self.node()) || isConnected(node);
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
        return connected.get().size();
    }

    /// {@return whether there is a connection to another node}
    public boolean isConnected(NodeId node) {
        return connected.get().contains(node);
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

    /// Registers an action for the case that more than half of the members reject this node. Runs
    /// it at once if they already do.
    public void onRejected(Consumer<ConfigurationException> action) {
        peers.onRejected(action);
    }

    /// Finishes the writes in progress and ends all loops.
    ///
    /// @return whether all loops ended within the grace period
    public boolean stopLoops(Duration grace) {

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
    public void close() {
        transport.close();
        topology.close();
        storage.close();
    }
}
