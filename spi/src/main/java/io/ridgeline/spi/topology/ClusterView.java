package io.ridgeline.spi.topology;

import io.ridgeline.spi.NodeId;
import java.util.List;
import java.util.Optional;

/// A snapshot of the cluster's members.
///
/// Nodes use it to find and authenticate each other. It has no influence on votes: each partition's
/// log contains the replicas that may vote (C10).
///
/// @param self the name of this node
/// @param members all members, this node included, sorted by node id
/// @param founders the members with which the cluster was founded, and their labels at that time,
///   sorted by node id. They never change, and must be the same on all nodes; otherwise the nodes
///   would found different clusters. Empty if this node does not know them, and can only join an
///   existing cluster
public record ClusterView(NodeId self, List<Member> members, List<Member> founders) {
    public ClusterView {
        members = sorted(members);
        founders = sorted(founders);
        if (members.stream().noneMatch(member -> member.node().equals(self))) {
            throw new IllegalArgumentException("this node, " + self + ", is not among the members");
        }
    }

    /// Creates a view in which all members are founders.
    public ClusterView(NodeId self, List<Member> members) {
        this(self, members, members);
    }

    private static List<Member> sorted(List<Member> members) {
        List<Member> sorted =
                members.stream().sorted((a, b) -> a.node().compareTo(b.node())).toList();
        for (int i = 1; i < sorted.size(); i++) {
            if (sorted.get(i - 1).node().equals(sorted.get(i).node())) {
                throw new IllegalArgumentException("two members are named " + sorted.get(i).node());
            }
        }
        return sorted;
    }

    /// {@return the member with a name}
    public Optional<Member> member(NodeId node) {
        return members.stream().filter(member -> member.node().equals(node)).findFirst();
    }
}
