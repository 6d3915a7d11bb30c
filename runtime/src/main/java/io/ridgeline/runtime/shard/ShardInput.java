package io.ridgeline.runtime.shard;

import io.ridgeline.engine.shard.Shard;

/// An input for a shard, submitted through its [ShardLoop].
public interface ShardInput {

    /// Passes the input to the shard, on the thread that holds it.
    void apply(Shard shard, long nowNanos);

    /// Announces what the input will look up in the log, see [Shard#prefetch].
    default void prefetch(Shard shard) {}

    /// Notes that appends of the input have waited for lookups, and run in the current turn.
    default void onResumed() {}

    /// {@return the approximate size, which limits the number of inputs in a turn}
    default int bytes() {
        return 0;
    }

    /// {@return the number of client appends}
    default int appends() {
        return 0;
    }

    /// {@return whether it only serves a read, and so is not expected to wait for the disk}
    default boolean isReadOnly() {
        return false;
    }
}
