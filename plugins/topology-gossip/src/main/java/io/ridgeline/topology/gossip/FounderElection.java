package io.ridgeline.topology.gossip;

import io.ridgeline.spi.NodeId;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;

/// Decides by vote which nodes found a new cluster (bootstrap). A set of nodes founds it once each
/// of them has voted for exactly this set.
///
/// A node saves its vote before sending it, and never changes it. It can therefore help to found
/// only one cluster: of two sets that share a node, at most one gets all votes. Nodes that see
/// different members at first may vote for different sets. Then no cluster is founded, and the log
/// says why; nothing is lost, because nothing has been written yet.
final class FounderElection {
    private static final String SEE_MANUAL =
            "; see docs/operating/connections.md#a-cluster-is-not-founded";

    private FounderElection() {}

    /// The next step of this node.
    sealed interface Decision {}

    /// The cluster is founded.
    ///
    /// @param founders sorted by name
    record Elected(List<MemberState> founders) implements Decision {
        Elected {
            founders = List.copyOf(founders);
        }
    }

    /// This node votes.
    ///
    /// @param fingerprints of the founders, sorted
    record Vote(List<Long> fingerprints) implements Decision {
        Vote {
            fingerprints = List.copyOf(fingerprints);
        }
    }

    /// The node waits.
    ///
    /// @param why the reason, for the operator
    record Wait(String why) implements Decision {}

    /// {@return the next step of this node}
    ///
    /// @param self the state of this node
    /// @param others the states of the other known members
    /// @param alive the other members that are not suspect
    /// @param count the number of founders; 0 if this node joins an existing cluster
    /// @param stable whether the set of alive members has been stable for a while
    static Decision decide(
            MemberState self,
            Collection<MemberState> others,
            SortedSet<NodeId> alive,
            int count,
            boolean stable) {
        SortedMap<Long, MemberState> known = new TreeMap<>();
        known.put(self.fingerprint(), self);
        others.forEach(each -> known.put(each.fingerprint(), each));
        SequencedSet<List<Long>> votes = new LinkedHashSet<>();
        known.values().forEach(each -> votes.add(each.vote()));
        votes.remove(List.<Long>of());
        if (!self.vote().isEmpty()) {
            return elected(self.vote(), known)
                    .orElseGet(() -> new Wait(missingVotes(self.vote(), known)));
        }
        List<List<Long>> withSelf =
                votes.stream().filter(vote -> vote.contains(self.fingerprint())).toList();
        if (withSelf.size() > 1) {
            return new Wait(
                    "other nodes disagree about the founders: "
                            + withSelf.stream()
                                    .map(vote -> names(vote, known))
                                    .collect(Collectors.joining(" or "))
                            + SEE_MANUAL);
        }
        if (!withSelf.isEmpty()) {
            return joinVote(withSelf.getFirst(), known, count);
        }
        List<Decision> otherClusters =
                votes.stream().flatMap(vote -> elected(vote, known).stream()).toList();
        if (otherClusters.size() == 1) {
            return otherClusters.getFirst();
        }
        if (!votes.isEmpty()) {
            return new Wait(
                    otherClusters.isEmpty()
                            ? "waiting until other nodes have founded the cluster: "
                                    + missingVotes(votes.getFirst(), known)
                            : "there are two clusters of this name with different founders"
                                    + SEE_MANUAL);
        }
        return firstVote(self, others, alive, count, stable);
    }

    private static Optional<Decision> elected(List<Long> vote, SortedMap<Long, MemberState> known) {
        List<MemberState> founders = new ArrayList<>();
        for (long each : vote) {
            MemberState founder = known.get(each);
            if (founder == null || !founder.vote().equals(vote)) {
                return Optional.empty();
            }
            founders.add(founder);
        }
        founders.sort((a, b) -> a.node().compareTo(b.node()));
        return Optional.of(new Elected(founders));
    }

    private static String missingVotes(List<Long> vote, SortedMap<Long, MemberState> known) {
        Set<String> silent = new LinkedHashSet<>();
        for (long each : vote) {
            MemberState founder = known.get(each);
            if (founder == null) {
                silent.add(
                        "a node that is unknown here or has changed its labels (if it was removed,"
                                + " set ridgeline.topology.gossip.founders=none)");
            } else if (founder.vote().isEmpty()) {
                silent.add(founder.node().name());
            } else if (!founder.vote().equals(vote)) {
                silent.add(
                        founder.node()
                                + ", which votes for "
                                + names(founder.vote(), known)
                                + SEE_MANUAL);
            }
        }
        return "the founders will be "
                + names(vote, known)
                + "; missing the votes of "
                + String.join(", ", silent);
    }

    private static String names(List<Long> vote, SortedMap<Long, MemberState> known) {
        return vote.stream()
                .map(each -> {
                    MemberState founder = known.get(each);
                    return founder == null ? "?" : founder.node().name();
                })
                .sorted()
                .collect(Collectors.joining("+"));
    }

    /// Votes for the set that other nodes have chosen with this one.
    private static Decision joinVote(
            List<Long> vote, SortedMap<Long, MemberState> known, int count) {
        return count == 0 || count == vote.size()
                ? new Vote(vote)
                : new Wait(
                        "ridgeline.topology.gossip.founders is "
                                + count
                                + " on this node, but other nodes found the cluster with "
                                + vote.size()
                                + ": "
                                + names(vote, known));
    }

    /// Casts the first vote. If more members are present than needed, the first ones by name are
    /// chosen, so that all nodes make the same choice.
    private static Decision firstVote(
            MemberState self,
            Collection<MemberState> others,
            SortedSet<NodeId> alive,
            int count,
            boolean stable) {
        SortedMap<NodeId, MemberState> present = new TreeMap<>();
        present.put(self.node(), self);
        others.stream()
                .filter(each -> alive.contains(each.node()))
                .forEach(each -> present.put(each.node(), each));
        if (count == 0) {
            return new Wait(
                    "waiting for an existing cluster; to found a new one, set"
                            + " ridgeline.topology.gossip.founders; if its founders were removed,"
                            + " set it to none");
        }
        if (present.size() < count) {
            return new Wait(
                    "waiting for "
                            + count
                            + " founders, "
                            + present.size()
                            + " are present: "
                            + present.keySet());
        }
        if (!stable && count > 1) {
            return new Wait("waiting briefly for further nodes besides " + present.keySet());
        }
        List<MemberState> chosen = present.values().stream().limit(count).toList();
        if (!chosen.contains(self)) {
            return new Wait("waiting until the first " + count + " nodes have founded the cluster");
        }
        return new Vote(chosen.stream().map(MemberState::fingerprint).sorted().toList());
    }
}
