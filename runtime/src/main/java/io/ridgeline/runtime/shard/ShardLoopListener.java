package io.ridgeline.runtime.shard;

import io.opentelemetry.api.trace.Tracer;
import io.ridgeline.engine.context.EngineEvent;
import io.ridgeline.runtime.trace.PhaseTimes;

/// Observes shard loops. Called on the threads of the loops, so implementations must be fast.
public interface ShardLoopListener {
    /// Called for each event of the engine.
    void onEvent(ShardLoop loop, EngineEvent event);

    /// Called after each turn that contained client appends.
    ///
    /// @param bytes the size of all inputs of the turn
    void onTurn(ShardLoop loop, int appends, int bytes);

    /// Called when appends that arrived in the same message were answered.
    ///
    /// @param appends their number
    void onAnswered(ShardLoop loop, int appends, PhaseTimes times);

    /// {@return the tracer for writes}
    Tracer tracer();

    /// Called after each successful sync, with its duration.
    void onSynced(ShardLoop loop, long nanos);

    /// An input waits for this number of lookups on other threads.
    default void onColdLookups(int lookups) {}

    /// Called when an internal error ended a loop.
    void onLoopFailed(ShardLoop loop, Throwable failure);
}
