package io.ridgeline.admin;

import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.api.v1.MemberStatus;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The state of a node, and of the cluster as this node sees it.
///
/// @param node the name of the answering node
/// @param cluster the cluster that it belongs to
/// @param version the version of its software
/// @param ready whether it is ready to serve
/// @param partitions sorted by partition
/// @param members sorted by name; the answering node included
/// @param warnings problems of the configuration, such as those of security; usually none
public record NodeStatus(
        String node,
        String cluster,
        String version,
        boolean ready,
        List<Partition> partitions,
        List<Member> members,
        List<String> warnings) {

    /// Creates a status with unmodifiable copies of the lists.
    public NodeStatus {
        partitions = List.copyOf(partitions);
        members = List.copyOf(members);
        warnings = List.copyOf(warnings);
    }

    /// The state of a partition, as the answering node sees it.
    ///
    /// @param partition its number
    /// @param coordinator the node that coordinates it; empty if none is known
    /// @param epoch the epoch of the coordinator
    /// @param watermark the sequence of the last confirmed event; -1 without events
    /// @param replicas the nodes that hold its log, sorted
    /// @param role the role of the answering node
    /// @param unconfirmedEntries the number of entries beyond the watermark on the answering node
    /// @param logVersion the version that its log uses; 0 if the answering node does not know it
    /// @param children the partitions that continue its keys; empty unless it has ended
    public record Partition(
            int partition,
            String coordinator,
            long epoch,
            long watermark,
            List<String> replicas,
            String role,
            long unconfirmedEntries,
            int logVersion,
            List<Integer> children) {
        /// Creates a partition with unmodifiable copies of the lists.
        public Partition {
            replicas = List.copyOf(replicas);
            children = List.copyOf(children);
        }
    }

    /// A node of the cluster.
    ///
    /// @param node its name
    /// @param state alive, suspect or down
    /// @param startedAt when its process started, if that is known
    /// @param clientAddress where clients reach it, as HOST:PORT; empty if not known
    /// @param protocol the versions of the protocol between nodes that it supports, if they are
    ///   known
    public record Member(
            String node,
            String state,
            Optional<Instant> startedAt,
            String clientAddress,
            Optional<Protocol> protocol) {}

    /// The range of versions that a node supports of the protocol between nodes.
    ///
    /// @param min the lowest supported version
    /// @param max the highest supported version
    /// @param used the version that the answering node uses with it; 0 if they share none, and so
    ///   do not talk to each other
    public record Protocol(int min, int max, int used) {}

    static NodeStatus of(GetStatusResponse message) {
        return new NodeStatus(
                message.getNode(),
                message.getCluster(),
                message.getVersion(),
                message.getReady(),
                message.getPartitionsList().stream()
                        .map(it ->
                                new Partition(
                                        it.getPartition(),
                                        it.getCoordinator(),
                                        it.getEpoch(),
                                        it.getWatermark(),
                                        it.getReplicasList(),
                                        it.getRole(),
                                        it.getUnconfirmedEntries(),
                                        it.getLogVersion(),
                                        it.getChildrenList()))
                        .toList(),
                message.getMembersList().stream()
                        .map(it ->
                                new Member(
                                        it.getNode(),
                                        it.getState(),
                                        it.getStartedAtMillis() == 0
                                                ? Optional.empty()
                                                : Optional.of(
                                                        Instant.ofEpochMilli(
                                                                it.getStartedAtMillis())),
                                        it.getClientAddress(),
                                        it.getProtocolMin() == 0
                                                ? Optional.empty()
                                                : Optional.of(
                                                        new Protocol(
                                                                it.getProtocolMin(),
                                                                it.getProtocolMax(),
                                                                it.getProtocol()))))
                        .toList(),
                warnings(message));
    }

    private static List<String> warnings(GetStatusResponse message) {
        List<String> warnings = new ArrayList<>(message.getWarningsList());
        Map<String, String> owners = new HashMap<>();
        for (MemberStatus member : message.getMembersList()) {
            // A node that has been replaced may have left its address to the new one.
            if (member.getState().equals("alive") && !member.getClientAddress().isEmpty()) {
                String other = owners.putIfAbsent(member.getClientAddress(), member.getNode());
                if (other != null) {
                    warnings.add(
                            "%s and %s both advertise %s; give each its own address in ridgeline.advertise"
                                    .formatted(other, member.getNode(), member.getClientAddress()));
                }
            }
        }
        return warnings;
    }
}
