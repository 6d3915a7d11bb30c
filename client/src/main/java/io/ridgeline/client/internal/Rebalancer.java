package io.ridgeline.client.internal;

import io.ridgeline.client.Position;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/// Balances the load of a subscription that reads from several nodes. Without it, a node that has
/// recovered would stay idle, while others do its work.
///
/// Checks at intervals while the load is uneven. A node gets more partitions only if it answers and
/// has caught up with the reader's recent position, so that the subscription never waits for it.
final class Rebalancer {
    private final FeedFactory feeds;
    private final long pauseNanos;

    /// Whether the load may be uneven.
    private boolean due;

    private long dueNanos;

    /// The reader's position when the nodes were asked for theirs; null before that.
    private @Nullable Position before;

    /// The answers of the nodes since then.
    private Map<Node, Map<Integer, Long>> lastSequences = new ConcurrentHashMap<>();

    /// @param pauseNanos the interval between two checks; up to as much again is added at random,
    ///   so that clients do not move in step
    Rebalancer(FeedFactory feeds, long pauseNanos) {
        this.feeds = feeds;
        this.pauseNanos = pauseNanos;
    }

    /// Notes that the assignment has changed.
    void changed(long nowNanos) {
        due = true;
        before = null;
        later(nowNanos);
    }

    private void later(long nowNanos) {
        dueNanos = nowNanos + pauseNanos + ThreadLocalRandom.current().nextLong(pauseNanos);
    }

    /// {@return the time until the next check}
    long nanosUntilDue(long nowNanos) {
        return due ? Math.max(0, dueNanos - nowNanos) : Long.MAX_VALUE;
    }

    /// Checks whether a better assignment is possible.
    ///
    /// @param present the current assignment
    /// @param position the reader's position
    /// @return the better assignment; empty to keep the current one
    Optional<Map<Node, SortedSet<Integer>>> look(
            Map<Node, SortedSet<Integer>> present, Position position, long nowNanos) {
        later(nowNanos);
        ClusterMap map = feeds.nodes().map();
        SortedSet<Integer> all = new TreeSet<>();
        present.values().forEach(each -> all.addAll(each));
        if (largest(PartitionAssignor.deal(all, map::replicasOf, Map.of())) >= largest(present)) {
            due = false;
            return Optional.empty();
        }
        Map<Node, SortedSet<Integer>> possible =
                PartitionAssignor.deal(
                        all,
                        partition ->
                                map.replicasOf(partition).stream()
                                        .filter(node -> mayTake(node, partition, present))
                                        .toList(),
                        Map.of());
        boolean complete =
                possible.values().stream().mapToInt(each -> each.size()).sum() == all.size();
        if (complete && largest(possible) < largest(present)) {
            return Optional.of(possible);
        }
        ask(map.replicasOfAny(all), present, position);
        return Optional.empty();
    }

    private static int largest(Map<Node, SortedSet<Integer>> shares) {
        return shares.values().stream().mapToInt(each -> each.size()).max().orElse(0);
    }

    private static SortedSet<Integer> share(Node node, Map<Node, SortedSet<Integer>> shares) {
        return shares.getOrDefault(node, Collections.emptySortedSet());
    }

    /// Asks the nodes that could take more partitions for their positions, for the next check.
    private void ask(List<Node> nodes, Map<Node, SortedSet<Integer>> present, Position position) {
        before = position;
        Map<Node, Map<Integer, Long>> answers = new ConcurrentHashMap<>();
        lastSequences = answers;
        // A node may come back at another address.
        feeds.refresher().refresh();
        for (Node node : nodes) {
            if (share(node, present).size() + 1 < largest(present)) {
                feeds.unaryCalls().askWatermarks(node, answer -> answers.put(node, answer));
            }
        }
    }

    private boolean mayTake(Node node, int partition, Map<Node, SortedSet<Integer>> present) {
        if (share(node, present).contains(partition)) {
            return true;
        }
        Position reader = before;
        Long last = lastSequences.getOrDefault(node, Map.of()).get(partition);
        if (reader == null || last == null || node.isShunned()) {
            return false;
        }
        Position.Place place = reader.partitions().get(partition);
        return place == null || last >= place.sequence();
    }
}
