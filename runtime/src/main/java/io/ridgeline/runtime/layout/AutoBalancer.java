package io.ridgeline.runtime.layout;

import io.ridgeline.api.v1.AddNode;
import io.ridgeline.api.v1.Balance;
import io.ridgeline.api.v1.ChangeLayoutRequest;
import io.ridgeline.api.v1.ReplaceNode;
import io.ridgeline.runtime.cluster.ClusterLayout;
import io.ridgeline.runtime.cluster.FoundingMember;
import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.topology.Member;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// Chooses the changes of `ridgeline.balance=auto`. Not thread-safe.
///
/// It reacts only to new and silent nodes, and never brings back a node that was removed.
final class AutoBalancer {
    /// The label of members that wait for another one to fail.
    private static final String SPARE = "spare";

    private final long replaceAfterNanos;
    private final SortedMap<NodeId, Long> silentSinceNanos = new TreeMap<>();

    AutoBalancer(Duration replaceAfter) {
        replaceAfterNanos = replaceAfter.toNanos();
    }

    /// {@return the change that is due} Must be called regularly, since it measures how long nodes
    /// are silent.
    ///
    /// @param running the members that are connected and support layouts
    Optional<ChangeLayoutRequest> next(
            ClusterLayout layout, SortedMap<NodeId, Member> running, long nowNanos) {
        layout.nodes().forEach(node -> silentSinceNanos.putIfAbsent(node, nowNanos));
        silentSinceNanos
                .keySet()
                .removeIf(node -> running.containsKey(node) || !layout.nodes().contains(node));
        if (silentSinceNanos.size() * 2 > layout.nodes().size()) {
            // Probably this node is cut off. That time must not count against the others.
            silentSinceNanos.clear();
            return Optional.empty();
        }
        List<Member> unused =
                running.values().stream()
                        .filter(member -> !layout.nodes().contains(member.node()))
                        .filter(member -> !layout.removed().contains(member.node()))
                        .toList();
        ChangeLayoutRequest.Builder change =
                ChangeLayoutRequest.newBuilder().setExpectedVersion(layout.version());
        if (!silentSinceNanos.isEmpty()) {
            return silentSinceNanos.entrySet().stream()
                    .filter(silent -> nowNanos - silent.getValue() >= replaceAfterNanos)
                    .findFirst()
                    .flatMap(silent -> replacement(layout, silent.getKey(), unused))
                    .map(replace -> change.setReplaceNode(replace).build());
        }
        List<String> joining =
                unused.stream()
                        .filter(member -> !Boolean.parseBoolean(member.labels().get(SPARE)))
                        .map(member -> member.node().name())
                        .toList();
        if (!joining.isEmpty()) {
            return Optional.of(
                    change.setAddNode(AddNode.newBuilder().addAllNodes(joining)).build());
        }
        // The first layout spreads the coordinators.
        return layout.version() == 0
                ? Optional.of(change.setBalance(Balance.getDefaultInstance()).build())
                : Optional.empty();
    }

    /// Prefers a node in the same zone.
    private static Optional<ReplaceNode> replacement(
            ClusterLayout layout, NodeId silent, List<Member> unused) {
        String zone = layout.zones().get(silent);
        return unused.stream()
                .filter(member ->
                        member.labels().getOrDefault(FoundingMember.ZONE, "").equals(zone))
                .findFirst()
                .or(() -> unused.stream().findFirst())
                .map(by ->
                        ReplaceNode.newBuilder()
                                .setNode(silent.name())
                                .setBy(by.node().name())
                                .build());
    }
}
