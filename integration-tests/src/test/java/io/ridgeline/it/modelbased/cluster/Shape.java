package io.ridgeline.it.modelbased.cluster;

/// The size and the storage of a cluster.
public enum Shape {
    ONE_ON_FILES(1, true),
    THREE_ON_FILES(3, true),
    ONE_ON_POSTGRESQL(1, false),
    THREE_ON_POSTGRESQL(3, false);

    private final int nodes;
    private final boolean hasFiles;

    Shape(int nodes, boolean hasFiles) {
        this.nodes = nodes;
        this.hasFiles = hasFiles;
    }

    public int nodes() {
        return nodes;
    }

    public boolean hasFiles() {
        return hasFiles;
    }

    public boolean isReplicated() {
        return nodes > 1;
    }
}
