package io.ridgeline.runtime.append;

import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.ExecuteTransaction;
import io.ridgeline.engine.shard.Shard;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Gives the appends of one `AppendInOrder` call rising commit times, with one turn of each of
/// their buckets (decision 70). Thread-safe.
///
/// A shard sees an append only if all earlier ones have their commit times. The thread of a bucket
/// lends its shard and waits, so that the thread that arrives last can run the appends of all.
final class OrderedAppends {
    /// The time for which a bucket waits for the others. It also ends a deadlock of two calls.
    private static final long WAIT_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(50);

    private record Step(AppendBatch batch, ExecuteTransaction request, PendingAppend receiver) {}

    private record LentShard(Shard shard, long nowNanos) {}

    private final List<Step> steps = new ArrayList<>();
    private final Map<AppendBatch, Integer> lastSteps = new HashMap<>();
    private final Map<AppendBatch, LentShard> lent = new HashMap<>();
    private int next;

    /// The first step that must not run.
    private int end = Integer.MAX_VALUE;

    /// Adds the next append. Called before any of the batches is submitted.
    synchronized void add(AppendBatch batch, ExecuteTransaction request, PendingAppend receiver) {
        lastSteps.put(batch, steps.size());
        steps.add(new Step(batch, request, receiver));
    }

    /// Runs or refuses each append of a batch. Called on the thread that holds its shard.
    synchronized void apply(AppendBatch batch, Shard shard, long nowNanos) {
        lent.put(batch, new LentShard(shard, nowNanos));
        try {
            runSteps();
            notifyAll();
            awaitOthers(lastSteps.getOrDefault(batch, -1));
        } finally {
            lent.remove(batch);
            refuseRest(batch);
            notifyAll();
        }
    }

    private void runSteps() {
        while (next < Math.min(end, steps.size())) {
            Step step = steps.get(next);
            LentShard owner = lent.get(step.batch);
            if (owner == null) {
                return;
            }
            // If the shard throws, nothing may follow.
            int endBefore = end;
            end = ++next;
            owner.shard.onExecute(step.request, owner.nowNanos);
            if (hasCommitTime(step)) {
                end = endBefore;
            }
        }
    }

    /// A repeat is answered at once. A new transaction gets its time now, and its answer later.
    private static boolean hasCommitTime(Step step) {
        return step.receiver.isAnswered()
                ? step.receiver.appended() != null
                : step.request.transaction().commitTime() != 0;
    }

    private void awaitOthers(int lastStep) {
        long deadline = System.nanoTime() + WAIT_NANOS_MAX;
        try {
            while (next <= lastStep && next < end && deadline - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, deadline - System.nanoTime());
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    private void refuseRest(AppendBatch batch) {
        for (int i = next; i < steps.size(); i++) {
            Step step = steps.get(i);
            if (step.batch.equals(batch)) {
                end = Math.min(end, i);
                step.request.answer(
                        new AppendResult.Stopped(
                                step.request.partition(),
                                "an earlier append has no commit time yet"));
            }
        }
    }
}
