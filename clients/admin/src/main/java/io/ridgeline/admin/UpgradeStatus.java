package io.ridgeline.admin;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// The progress of an upgrade to a release with a newer log version.
///
/// @param newestVersion the newest log version that any node supports
/// @param nodes all nodes, sorted by name
/// @param logVersions the version that the log of each partition uses, by its number; 0 if not
///   known
public record UpgradeStatus(
        int newestVersion, List<Node> nodes, SortedMap<Integer, Integer> logVersions) {

    /// Creates a status with unmodifiable copies of the collections.
    public UpgradeStatus {
        nodes = List.copyOf(nodes);
        logVersions = Collections.unmodifiableSortedMap(new TreeMap<>(logVersions));
    }

    /// The state of a node during an upgrade.
    ///
    /// @param member its state, as another node sees it
    /// @param release the version of its software; empty if it does not answer
    /// @param obstacle why this node keeps the upgrade from being finished, and the remedy; empty
    ///   if it does not
    public record Node(NodeStatus.Member member, String release, String obstacle) {}

    /// Combines the reports of all nodes that answer.
    ///
    /// @param reports at least one
    /// @param all the numbers of all partitions
    static UpgradeStatus of(List<NodeStatus> reports, Set<Integer> all) {
        List<NodeStatus.Member> members = reports.get(0).members();
        int newest =
                members.stream()
                        .flatMap(member -> member.protocol().stream())
                        .mapToInt(NodeStatus.Protocol::max)
                        .max()
                        .orElse(0);
        Map<String, String> releases =
                reports.stream().collect(Collectors.toMap(NodeStatus::node, NodeStatus::version));
        List<NodeStatus.Partition> partitions =
                reports.stream().flatMap(report -> report.partitions().stream()).toList();
        SortedMap<Integer, Integer> logVersions = new TreeMap<>();
        for (NodeStatus.Partition each : partitions) {
            // A replica that lags behind may report an earlier version.
            logVersions.merge(each.partition(), each.logVersion(), Math::max);
        }
        // Only nodes that do not answer hold the others.
        boolean allReported = logVersions.keySet().containsAll(all);
        all.forEach(partition -> logVersions.putIfAbsent(partition, 0));
        boolean isFinished = isFinished(newest, logVersions);
        Set<String> replicas =
                partitions.stream()
                        .flatMap(partition -> partition.replicas().stream())
                        .collect(Collectors.toSet());
        List<Node> nodes =
                members.stream()
                        .map(member -> {
                            boolean mayBlock =
                                    !isFinished
                                            && (!allReported || replicas.contains(member.node()));
                            return new Node(
                                    member,
                                    releases.getOrDefault(member.node(), ""),
                                    mayBlock ? obstacle(member, newest) : "");
                        })
                        .toList();
        return new UpgradeStatus(newest, nodes, logVersions);
    }

    /// Lists the system partition if it is all that is left to finish.
    ///
    /// @param version that of its log; 0 if there is none, as on a single node
    /// @param replicas the nodes that hold it
    UpgradeStatus withSystemPartition(int version, Set<String> replicas) {
        if (version == 0 || version >= newestVersion || !isFinished()) {
            return this;
        }
        SortedMap<Integer, Integer> all = new TreeMap<>(logVersions);
        all.put(LayoutStatus.SYSTEM_PARTITION, version);
        List<Node> allNodes =
                nodes.stream()
                        .map(node -> replicas.contains(node.member().node()) ? checked(node) : node)
                        .toList();
        return new UpgradeStatus(newestVersion, allNodes, all);
    }

    private Node checked(Node node) {
        return new Node(node.member(), node.release(), obstacle(node.member(), newestVersion));
    }

    private static String obstacle(NodeStatus.Member member, int newest) {
        if (!member.state().equals("alive")) {
            return "it is " + member.state() + "; start it, or restore its connections";
        }
        return member.protocol().filter(range -> range.max() >= newest).isPresent()
                ? ""
                : "it does not support version " + newest + "; upgrade it";
    }

    private static boolean isFinished(int newest, Map<Integer, Integer> logVersions) {
        return logVersions.values().stream().allMatch(version -> version >= newest);
    }

    /// {@return whether all logs use the newest version}
    public boolean isFinished() {
        return isFinished(newestVersion, logVersions);
    }

    /// {@return the names of the nodes whose release cannot read the logs of a finished upgrade,
    /// sorted} Until the upgrade is finished, there are none; see [Node#obstacle()] instead.
    public List<String> nodesTooOld() {
        if (!isFinished()) {
            return List.of();
        }
        return nodes.stream()
                .map(Node::member)
                .filter(member ->
                        member.protocol().filter(range -> range.max() < newestVersion).isPresent())
                .map(NodeStatus.Member::node)
                .toList();
    }
}
