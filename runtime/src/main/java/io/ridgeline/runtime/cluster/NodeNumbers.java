package io.ridgeline.runtime.cluster;

import io.ridgeline.spi.NodeId;
import io.ridgeline.spi.event.Ordinals;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/// Gives each node the number that makes its commit times differ from those of all other nodes.
///
/// A node keeps its number, also after its removal, since it may still coordinate for a while. Only
/// once all [Ordinals#NODES_MAX] are taken does a new node share one, with a removed node if
/// possible.
final class NodeNumbers {
    private NodeNumbers() {}

    /// {@return the numbers of all nodes} Without known ones, each gets its rank by name.
    static SortedMap<NodeId, Integer> complete(
            Map<NodeId, Integer> known, Set<NodeId> present, Set<NodeId> removed) {
        SortedSet<NodeId> all = new TreeSet<>(present);
        all.addAll(removed);
        SortedMap<NodeId, Integer> numbers = new TreeMap<>(known);
        numbers.keySet().retainAll(all);
        for (NodeId node : all) {
            if (!numbers.containsKey(node)) {
                long[] uses = new long[Ordinals.NODES_MAX];
                numbers.forEach((other, number) ->
                        uses[number] += present.contains(other) ? all.size() : 1);
                numbers.put(
                        node,
                        IntStream.range(0, uses.length)
                                .reduce((best, next) -> uses[next] < uses[best] ? next : best)
                                .orElseThrow());
            }
        }
        return numbers;
    }
}
