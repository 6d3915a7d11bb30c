package io.ridgeline.runtime.group.leader;

import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.group.feed.NewEventWatcher;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.thread.TimerThread;
import java.util.concurrent.Executor;

/// The parts of a node that its leaders use, term after term.
///
/// @param definitions the memory for the definitions of all groups
/// @param timer the leader's thread
/// @param searches the threads that measure lags
record LeaderDependencies(
        NodeContext context,
        ReadService reads,
        NewEventWatcher watcher,
        MemoryShare definitions,
        TimerThread timer,
        Executor searches) {}
