package io.ridgeline.runtime.read;

import io.ridgeline.runtime.read.merge.MergeContext;
import io.ridgeline.runtime.read.position.LocalPartitions;
import java.util.concurrent.Executor;

/// The replicas that a call may read, and the threads that read them.
public record ReadScope(MergeContext merges, Executor executor) {
    public LocalPartitions partitions() {
        return merges.partitions();
    }
}
