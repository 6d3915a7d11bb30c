package io.ridgeline.runtime.refusal;

import io.ridgeline.spi.NodeId;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The addresses at which clients reach the nodes, for errors and hints that send them elsewhere.
///
/// @param lookup does the work of [#of]
public record Addresses(Function<NodeId, String> lookup) {

    /// {@return the address of a node, as host:port; empty if unknown}
    public String of(NodeId node) {
        return lookup.apply(node);
    }

    /// {@return the metadata that name a coordinator and its address}
    public SortedMap<String, String> hint(@Nullable NodeId coordinator) {
        SortedMap<String, String> hint = new TreeMap<>();
        hint.put("coordinator", coordinator == null ? "" : coordinator.name());
        String address = coordinator == null ? "" : of(coordinator);
        if (!address.isEmpty()) {
            hint.put("coordinator_address", address);
        }
        return hint;
    }
}
