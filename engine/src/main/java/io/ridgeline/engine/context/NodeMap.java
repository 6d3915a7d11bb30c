package io.ridgeline.engine.context;

import io.ridgeline.spi.NodeId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// A map for the few nodes of a cluster, sorted by node. It is read for each message and rarely
/// changes, so a lookup scans an array, which touches less memory than the search in a tree.
///
/// @param <V> the type of the values
public final class NodeMap<V> {
    private NodeId[] nodes = {};
    private final List<V> values = new ArrayList<>();

    /// Creates an empty map.
    public NodeMap() {}

    /// {@return the value of a node; null if it has none}
    public @Nullable V get(NodeId node) {
        int place = placeOf(node);
        return place < 0 ? null : values.get(place);
    }

    private int placeOf(NodeId node) {
        for (int i = 0; i < nodes.length; i++) {
            if (nodes[i].equals(node)) {
                return i;
            }
        }
        return -1;
    }

    /// Sets the value of a node.
    public void put(NodeId node, V value) {
        int known = placeOf(node);
        if (known >= 0) {
            values.set(known, value);
            return;
        }
        nodes = Arrays.copyOf(nodes, nodes.length + 1);
        nodes[nodes.length - 1] = node;
        Arrays.sort(nodes);
        values.add(placeOf(node), value);
    }

    /// Removes the nodes whose values match.
    public void removeIf(Predicate<V> isRemoved) {
        for (int i = nodes.length - 1; i >= 0; i--) {
            if (isRemoved.test(values.get(i))) {
                values.remove(i);
                System.arraycopy(nodes, i + 1, nodes, i, nodes.length - i - 1);
                nodes = Arrays.copyOf(nodes, nodes.length - 1);
            }
        }
    }

    /// {@return a live view of the values, in the order of their nodes} It must not be changed.
    public List<V> values() {
        return values;
    }

    /// {@return whether no node has a value}
    public boolean isEmpty() {
        return nodes.length == 0;
    }
}
