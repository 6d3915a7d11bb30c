package io.ridgeline.it.modelbased.step;

import io.ridgeline.it.modelbased.check.EventChecks;
import io.ridgeline.it.modelbased.cluster.Deployment;
import io.ridgeline.it.modelbased.expected.Erasure;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.Limits;
import io.ridgeline.it.modelbased.expected.Rule;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.modelbased.front.Front;
import io.ridgeline.it.process.LocalCluster;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Faults that must lose nothing: kills and a wrong clock.
final class FaultSteps {
    private static final int CLOCK_LEAD_SECONDS = (int) TimeUnit.DAYS.toSeconds(100);

    private FaultSteps() {}

    /// Kills one node or all, while an erasure and an append are under way.
    static void kill(Run run) {
        Deployment cluster = run.cluster();
        List<Integer> victims = run.choices().oneIn(3) ? cluster.running() : List.of(run.anyNode());
        Erasure missed = DeletionSteps.chooseErasure(run);
        List<Event> events = new Draft(run).add(run.choices().of(Draft.openStreams(run))).events();
        DeletionSteps.erase(run, DeletionSteps.chooseErasure(run));
        run.note("kill the nodes " + victims + " during the append of " + events);
        Front java = cluster.java();
        CompletableFuture<Void> append =
                CompletableFuture.runAsync(
                        () -> java.append(events, false), Thread::startVirtualThread);
        cluster.kill(victims);
        run.events().append(events);
        if (cluster.running().isEmpty()) {
            cluster.storages().crashDatabase();
        } else {
            append.join();
            RetentionSteps.settle(run);
            new EventChecks(cluster, run.events()).atEachNode();
            DeletionSteps.erase(run, missed);
        }
        cluster.start(victims);
        append.join();
    }

    /// Lets a node whose clock is 100 days ahead enforce a limit of 90 days, and coordinate a timer
    /// of 30 days.
    static void shiftClock(Run run) {
        int number = run.choices().of(run.cluster().running(), _ -> LocalCluster.canShiftClocks());
        StreamId stream = run.choices().of(Draft.openStreams(run));
        RetentionSteps.ensureRunning(run);
        RetentionSteps.set(
                run, new Rule(stream.name(), true, new Limits(0, Limits.LONG_AGE), true));
        new Draft(run).add(stream).commit();
        RetentionSteps.awaitSweep(run);

        TimerSteps.set(run);
        run.onWrongClock();
        restartWithClock(run, number, CLOCK_LEAD_SECONDS);
        run.cluster().coordinateOn(number);
        RetentionSteps.awaitSweep(run);
        restartWithClock(run, number, 0);
    }

    private static void restartWithClock(Run run, int number, int leadSeconds) {
        run.note("restart node " + number + " with a clock that is " + leadSeconds + " s ahead");
        run.cluster().kill(List.of(number));
        run.cluster().nodes().shiftClock(number, leadSeconds);
        run.cluster().start(List.of(number));
    }
}
