package io.ridgeline.runtime.erasure;

import io.ridgeline.runtime.refusal.Require;
import java.util.List;
import java.util.function.Function;

/// Clears the copies of erased events that have appeared since, or that an interrupted call has
/// left. Thread-safe; its methods block.
final class Sweeper {
    private final LogViews views;
    private final Function<LogView, PartitionEraser> erasers;
    private final SnapshotSweep snapshots = new SnapshotSweep();

    Sweeper(LogViews views, Function<LogView, PartitionEraser> erasers) {
        this.views = views;
        this.erasers = erasers;
    }

    /// {@return views of all logs, once every [CopyPlace] is swept}
    List<LogView> sweep(List<LogView> logs) {
        boolean hasErased = false;
        for (CopyPlace place : CopyPlace.values()) {
            hasErased |= Require.readable(() -> place.sweep(this, logs));
        }
        return hasErased ? views.take() : logs;
    }

    boolean eraseErrors(List<LogView> logs) {
        return EraseCall.eraseAll(new DerivedEvents(logs).errorsOfErased(), logs, erasers);
    }

    boolean eraseSnapshots(List<LogView> logs) {
        return snapshots.run(logs, erasers);
    }
}
