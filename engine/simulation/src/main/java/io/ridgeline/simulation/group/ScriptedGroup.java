package io.ridgeline.simulation.group;

import io.ridgeline.engine.group.leader.Group;
import io.ridgeline.simulation.checker.Violation;
import io.ridgeline.simulation.network.NetworkProfile;
import io.ridgeline.simulation.time.SeededRandom;
import io.ridgeline.simulation.trace.Coverage;
import io.ridgeline.spi.event.StreamKey;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/// One group on a cluster without replication, and the steps of which schedules are made. Node 0
/// leads at first.
abstract class ScriptedGroup {
    static final long MILLI = 1_000_000;
    static final long SECOND = 1_000_000_000;
    static final int STREAMS = 48;
    static final int ATTEMPTS = 3;
    static final int BACKOFF_MILLIS = 200;

    final SeededRandom random = new SeededRandom(1);
    final UnreplicatedCluster cluster = new UnreplicatedCluster(random, STREAMS);
    final SimGroups groups =
            new SimGroups(cluster, NetworkProfile.reliable(MILLI), random, new Coverage());
    final StreamKey first = cluster.streams().getFirst();

    Application create(Application application) {
        // A new leader removes no member at first.
        run(10);
        groups.command(leader -> groups.create(leader, application));
        run(0.1);
        return application;
    }

    SimMember join(Application application, int node) {
        SimMember member = groups.addMember(application, node, 4, 100);
        run(0.2);
        return member;
    }

    void run(double seconds) {
        cluster.runUntil(cluster.queue().now() + (long) (seconds * SECOND));
        groups.checker().check();
    }

    void await(String promise, double secondsMax, BooleanSupplier holds) {
        for (int steps = 0; !holds.getAsBoolean(); steps++) {
            require(steps < secondsMax * 100, promise, "not within " + secondsMax + " s");
            run(0.01);
        }
    }

    static void require(boolean holds, String promise, Object found) {
        if (!holds) {
            throw new Violation(promise, String.valueOf(found));
        }
    }

    Group stored() {
        return Objects.requireNonNull(groups.checker().stored("g"));
    }

    /// Looks less often after the first second, since each look examines all events.
    void awaitEverything() {
        for (int hundredths = 0; !groups.checker().unfinished(stored()).isEmpty(); ) {
            require(hundredths < 3_000, "groups handle every event", "not within 30 s");
            int step = hundredths < 100 ? 1 : 50;
            run(step / 100.0);
            hundredths += step;
        }
    }

    void produceRound() {
        cluster.streams().forEach(cluster::produce);
    }

    /// Appends to each stream ten times a second.
    void produceFor(int seconds) {
        cluster.queue().repeat(10 * seconds, () -> 100 * MILLI, this::produceRound);
    }
}
