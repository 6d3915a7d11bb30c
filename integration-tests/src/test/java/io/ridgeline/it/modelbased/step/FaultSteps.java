package io.ridgeline.it.modelbased.step;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.it.modelbased.check.EventChecks;
import io.ridgeline.it.modelbased.cluster.Deployment;
import io.ridgeline.it.modelbased.expected.Erasure;
import io.ridgeline.it.modelbased.expected.Event;
import io.ridgeline.it.modelbased.expected.Limits;
import io.ridgeline.it.modelbased.expected.Rule;
import io.ridgeline.it.modelbased.expected.StreamId;
import io.ridgeline.it.modelbased.front.Front;
import io.ridgeline.it.modelbased.front.Patience;
import io.ridgeline.it.modelbased.front.Refused;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.TmpfsDisk;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Faults that must lose nothing: kills, a full disk and a wrong clock.
final class FaultSteps {
    private static final int CLOCK_LEAD_SECONDS = (int) TimeUnit.DAYS.toSeconds(100);

    /// The space that is left for the node to fill.
    private static final int FREE_BYTES = 512 << 10;

    /// Far more than fit into that, and into the space that a node allocates in advance.
    private static final int FILLING_EVENTS_MAX = 400;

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

    /// Fills the disk of the coordinator. Appends are refused, but trims and erasures work.
    static void fillDisk(Run run) {
        TmpfsDisk disk = run.cluster().storages().firstDisk().orElseThrow(Choices.NoCandidate::new);
        StreamId stream = StreamId.of("filler");
        RetentionSteps.set(run, new Rule(stream.name(), true, Limits.NONE, false));
        new Draft(run).add(stream).commit();
        run.cluster().coordinateOn(1);
        run.note("fill the disk of node 1, and append until it refuses");
        disk.fillExcept(FREE_BYTES);
        try {
            for (int i = 0; tryAppend(run, stream); i++) {
                assertThat(i).as("appends to a full disk").isLessThan(FILLING_EVENTS_MAX);
            }
            long next = run.events().nextVersion(stream);
            run.send("trim all of " + stream, front -> front.trim(stream, next - 1, 0));
            run.events().trim(stream, next);
            DeletionSteps.erase(run, DeletionSteps.chooseErasure(run));
        } finally {
            disk.free();
        }
        Patience.eventually(() ->
                assertThat(tryAppend(run, stream)).as("an append once there is space").isTrue());
        run.cluster().awaitHealthy();
    }

    private static boolean tryAppend(Run run, StreamId stream) {
        List<Event> events = new Draft(run).add(stream, Draft.LARGE_BYTES).events();
        if (Refused.with("STORAGE_FULL", () -> run.cluster().http(1).append(events, true))) {
            return false;
        }
        run.events().append(events);
        return true;
    }

    /// Lets a node whose clock is 100 days ahead enforce a limit of 90 days.
    static void shiftClock(Run run) {
        int number = run.choices().of(run.cluster().running(), _ -> LocalCluster.canShiftClocks());
        StreamId stream = run.choices().of(Draft.openStreams(run));
        RetentionSteps.ensureRunning(run);
        RetentionSteps.set(
                run, new Rule(stream.name(), true, new Limits(0, Limits.LONG_AGE), true));
        new Draft(run).add(stream).commit();
        RetentionSteps.awaitSweep(run);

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
