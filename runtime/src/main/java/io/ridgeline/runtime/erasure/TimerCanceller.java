package io.ridgeline.runtime.erasure;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.timer.TimerRecord;
import io.ridgeline.runtime.append.AppendRefusals;
import io.ridgeline.runtime.append.InternalAppend;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.read.ReadSnapshot;
import io.ridgeline.runtime.refusal.RefusedException;
import io.ridgeline.runtime.timer.PendingTimers;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Cancels the timers that an erasure selects, before it selects events. Otherwise one could fire
/// behind the search, and store the erased tags again (J6). Its methods block, and throw
/// [RefusedException].
///
/// @param onEffect is called before a write
record TimerCanceller(NodeContext context, ReadService reads, Runnable onEffect) {
    private static final int WRITES_MAX = 100;

    /// {@return whether the logs have any selected timer, pending or not} Its event may then be
    /// newer than these views.
    boolean cancel(Selector timers, List<LogView> logs, RequestCut cut) {
        return LogViews.map(timers.among(logs), log -> cancel(timers, log, cut)).contains(true);
    }

    private boolean cancel(Selector timers, LogView log, RequestCut cut) {
        PendingTimers pending = new PendingTimers(new ReadSnapshot(reads));
        List<CompletableFuture<AppendResult>> writes = new ArrayList<>();
        boolean[] hasAny = {false};
        timers.search(
                log,
                (transaction, event) -> {
                    TimerRecord timer = TimerRecord.of(log.partition().id(), transaction, event);
                    if (timer != null && cut.covers(timer.log(), transaction)) {
                        hasAny[0] = true;
                        if (pending.isPending(timer)) {
                            writes.add(submit(timer));
                        }
                    }
                    if (writes.size() == WRITES_MAX) {
                        await(writes);
                    }
                    return true;
                });
        await(writes);
        return hasAny[0];
    }

    private CompletableFuture<AppendResult> submit(TimerRecord timer) {
        onEffect.run();
        return InternalAppend.submit(
                context.partitions().ofKey(timer.records().partitionKey()),
                timer.cancelling(context.wallClock().micros()),
                timer.whilePending());
    }

    private void await(List<CompletableFuture<AppendResult>> writes) {
        for (CompletableFuture<AppendResult> write : writes) {
            AppendResult result = write.join();
            if (!(result instanceof AppendResult.Appended
                    || result instanceof AppendResult.VersionConflict)) {
                throw new RefusedException(AppendRefusals.of(result, context.addresses()));
            }
        }
        writes.clear();
    }
}
