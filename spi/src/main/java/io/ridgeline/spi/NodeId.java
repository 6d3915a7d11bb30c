package io.ridgeline.spi;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// The name of a node. It is unique in the cluster and never changes. Node ids are ordered by their
/// characters.
///
/// @param name 1 to 63 characters of `a-z`, `A-Z`, `0-9`, `.`, `_` and `-`
public record NodeId(String name) implements Comparable<NodeId> {
    private static final Pattern VALID = Pattern.compile("[A-Za-z0-9._-]{1,63}");

    public NodeId {
        if (!VALID.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    "node name \"" + name + "\" must have 1 to 63 characters of a-z A-Z 0-9 . _ -");
        }
        // Nodes are compared for each message, and equal names are then the same object.
        name = name.intern();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NodeId node && name.equals(node.name);
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }

    @Override
    public int compareTo(NodeId other) {
        return name.compareTo(other.name);
    }

    @Override
    public String toString() {
        return name;
    }
}
