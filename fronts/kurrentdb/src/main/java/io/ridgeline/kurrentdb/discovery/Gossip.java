package io.ridgeline.kurrentdb.discovery;

import io.kurrent.dbclient.proto.gossip.GossipOuterClass.ClusterInfo;
import io.kurrent.dbclient.proto.gossip.GossipOuterClass.EndPoint;
import io.kurrent.dbclient.proto.gossip.GossipOuterClass.MemberInfo;
import io.kurrent.dbclient.proto.gossip.GossipOuterClass.MemberInfo.VNodeState;
import io.kurrent.dbclient.proto.shared.Shared;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.kurrentdb.call.FrontCall;
import io.ridgeline.kurrentdb.event.EventIds;
import io.ridgeline.runtime.context.RunningNode;
import io.ridgeline.runtime.health.HostHealth;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.refusal.Refusal;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.shard.Partition;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.topology.Member;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.Comparator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Lists the nodes of the cluster for clients that choose one.
///
/// Every node accepts every call, but clients look for exactly one leader. That is the node that
/// coordinates the most partitions, which spares appends a hop. If coordinators are spread, it is
/// the node that is asked, which spreads clients as evenly as they choose their seeds. Sick nodes
/// are listed as not alive.
public final class Gossip {
    private static final long TICKS_PER_MILLI = 10_000;
    private static final Set<String> LOOPBACK = Set.of("localhost", "127.0.0.1", "[::1]");

    private Gossip() {}

    /// Serves `Read`. A node that cannot serve the client fails, so that it asks its next seed.
    public static void serve(FrontCall call, Node node) {
        call.request(Shared.Empty.parser());
        RunningNode running = node.running();
        if (running == null || !node.isReady()) {
            throw new RefusedException(
                    node.isAskedToStop() ? Refusal.stopping() : Refusal.starting());
        }
        NodeId self = running.self().node();
        HostHealth health = node.features().health();
        NodeId leader = leaderOf(running, health);
        if (leader == null) {
            throw RefusedException.of(
                    ErrorCode.QUORUM_UNAVAILABLE,
                    "node " + self.name() + " reaches no quorum; try another node");
        }
        EndPoint own =
                ownEndPoint(
                        Objects.requireNonNullElse(call.authority(), ""),
                        call.config().advertise().orElse(""),
                        call.config().port());
        ClusterInfo.Builder cluster = ClusterInfo.newBuilder();
        for (Member member : running.members()) {
            NodeId each = member.node();
            boolean isSelf = each.equals(self);
            EndPoint address =
                    isSelf && own != null ? own : endPointOf(running.clientAddress(each));
            if (address != null) {
                cluster.addMembers(
                        MemberInfo.newBuilder()
                                .setInstanceId(idOf(each))
                                .setTimeStamp(System.currentTimeMillis() * TICKS_PER_MILLI)
                                .setState(
                                        each.equals(leader)
                                                ? VNodeState.Leader
                                                : VNodeState.Follower)
                                .setIsAlive(
                                        each.equals(leader)
                                                || ((isSelf || running.isConnected(each))
                                                        && !health.isAvoided(each)))
                                .setHttpEndPoint(address));
            }
        }
        call.send(cluster.build());
    }

    /// Chooses the address of the node that is asked. The one in the request works through port
    /// mappings and tunnels, which the node cannot know. But a proxy may have replaced it with that
    /// of its upstream, so a configured address wins over one with the node's own port. A loopback
    /// address wins only over another, since a client in a container cannot reach it.
    ///
    /// @param configured `ridgeline.advertise`; empty if it is not set
    /// @return null if neither is complete
    static @Nullable EndPoint ownEndPoint(String authority, String configured, int ownPort) {
        EndPoint used = endPointOf(authority);
        EndPoint advertised = endPointOf(configured);
        if (used == null || advertised == null) {
            return used == null ? advertised : used;
        }
        boolean isLocal = LOOPBACK.contains(used.getAddress());
        boolean isTunnel = isLocal && advertised.getPort() == ownPort;
        boolean isOutOfReach = !isLocal && LOOPBACK.contains(advertised.getAddress());
        return used.getPort() != ownPort || isTunnel || isOutOfReach ? used : advertised;
    }

    /// {@return the leader; null if this node has no way to write, but others may have}
    static @Nullable NodeId leaderOf(RunningNode running, HostHealth health) {
        NodeId self = running.self().node();
        Set<NodeId> reachable =
                running.reachableMembers().stream().map(Member::node).collect(Collectors.toSet());
        SortedMap<NodeId, Integer> coordinated = new TreeMap<>();
        for (Partition partition : running.partitions().all()) {
            NodeId coordinator = partition.coordinator();
            if (coordinator != null
                    && reachable.contains(coordinator)
                    && !health.isAvoided(coordinator)
                    && (!coordinator.equals(self)
                            || partition.hasWriteQuorum(reachable::contains))) {
                coordinated.merge(coordinator, 1, Integer::sum);
            }
        }
        if (coordinated.isEmpty()) {
            // With a majority, a takeover or a handover is under way.
            if (reachable.size() <= running.members().size() / 2) {
                return null;
            }
            return !health.isAvoided()
                    ? self
                    : reachable.stream()
                            .filter(each -> !health.isAvoided(each))
                            .filter(each -> !running.clientAddress(each).isEmpty())
                            .min(Comparator.naturalOrder())
                            .orElse(self);
        }
        Map.Entry<NodeId, Integer> most =
                Collections.max(coordinated.entrySet(), Map.Entry.comparingByValue());
        return 2 * coordinated.getOrDefault(self, 0) >= most.getValue()
                        || running.clientAddress(most.getKey()).isEmpty()
                ? self
                : most.getKey();
    }

    private static Shared.UUID idOf(NodeId node) {
        return EventIds.of(
                UUID.nameUUIDFromBytes(node.name().getBytes(StandardCharsets.UTF_8)), false);
    }

    /// {@return the parts of HOST:PORT; null if the address is incomplete}
    static @Nullable EndPoint endPointOf(String address) {
        int colon = address.lastIndexOf(':');
        String port = address.substring(colon + 1);
        return colon > 0 && port.matches("\\d{1,5}")
                ? EndPoint.newBuilder()
                        .setAddress(address.substring(0, colon))
                        .setPort(Integer.parseInt(port))
                        .build()
                : null;
    }
}
