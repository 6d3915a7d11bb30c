package io.ridgeline.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.EventIterator;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.it.events.StoredEvents;
import io.ridgeline.it.load.ClusterLoad;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs three nodes under constant load that uses all processors: writers, and a reader that
/// replays all events repeatedly. First, random nodes are killed or stopped and restarted. Then
/// there are no more faults, so no partition may change its coordinator and no node may grow.
/// Longer runs, in seconds: `-Dit.stability.restarts=900 -Dit.stability.calm=900`.
@Tag("long")
@Processes
class StabilityIT {
    private static final int WRITERS = 2;

    /// In a shorter time, the size of a node depends on its warm-up, not on leaks.
    private static final int CALM_SECONDS_THAT_SHOW_GROWTH = 300;

    private static final double GROWTH_MAX = 1.15;
    private static final int FILES_GROWTH_MAX = 16;

    private final AtomicLong replayed = new AtomicLong();
    private volatile boolean ending;

    private record Sample(long anonymousBytes, int files) {}

    @Test
    void aClusterUnderConstantLoadIsStable() throws Exception {
        Duration restarts =
                Duration.ofSeconds(TestEnvironment.setting("it.stability.restarts", 20));
        Duration calm = Duration.ofSeconds(TestEnvironment.setting("it.stability.calm", 20));
        Random random = new Random(TestEnvironment.seed(StabilityIT.class));
        try (LocalCluster cluster =
                LocalCluster.of(
                                TestEnvironment.folder(StabilityIT.class, "cluster"),
                                3,
                                launcher -> launcher.withoutHandBack().noticingSlowness())
                        .start()) {
            cluster.logOnFailure(() -> run(cluster, random, restarts, calm));
        }
    }

    private void run(LocalCluster cluster, Random random, Duration restarting, Duration calm) {
        try (ClusterLoad load =
                        ClusterLoad.start(cluster.addresses(), WRITERS, Duration.ofSeconds(30))
                                .atFullSpeed();
                RidgelineClient client = RidgelineClient.connect(cluster.addresses())) {
            Thread reader = Thread.ofPlatform().name("reader").start(() -> replay(client));
            load.awaitMore(100);
            int restarts = restartNodes(cluster, random, Instant.now().plus(restarting));
            load.awaitMore(100);
            SortedMap<Integer, Long> epochs = cluster.epochs();
            List<List<Sample>> samples = watch(cluster, Instant.now().plus(calm));
            SortedMap<Integer, Long> epochsAtTheEnd = cluster.epochs();

            ending = true;
            join(reader);
            load.finish();
            assertThat(load.failures()).isEmpty();
            System.out.printf(
                    "stability: %d calm s, %d writes acknowledged, %d events replayed, %d restarts%n",
                    calm.toSeconds(), load.acknowledged(), replayed.get(), restarts);
            for (Node node : cluster.nodes()) {
                load.check(StoredEvents.of(node.events()));
            }
            checkGrowth(samples, calm.toSeconds() >= CALM_SECONDS_THAT_SHOW_GROWTH);
            // If a node has logged `Paused` with more than the detector timeout, the process was
            // really suspended.
            assertThat(epochsAtTheEnd).as("epochs without faults").isEqualTo(epochs);
        }
    }

    private void replay(RidgelineClient client) {
        while (!ending) {
            try (EventIterator events = client.read(Source.all()).iterator()) {
                while (!ending && events.hasNext()) {
                    events.next();
                    replayed.incrementAndGet();
                }
            } catch (RidgelineException e) {
                // Its node was killed, so it begins again.
                pause(100);
            }
        }
    }

    private static int restartNodes(LocalCluster cluster, Random random, Instant end) {
        int restarts = 0;
        while (Instant.now().isBefore(end)) {
            int number = 1 + random.nextInt(cluster.numbers().size());
            if (random.nextBoolean()) {
                cluster.kill(number);
            } else {
                cluster.terminate(number);
            }
            pause(random.nextInt(3_000));
            cluster.restart(number);
            restarts++;
            pause(3_000 + random.nextInt(12_000));
        }
        return restarts;
    }

    /// Samples the resources of each node until the time is over.
    private static List<List<Sample>> watch(LocalCluster cluster, Instant end) {
        List<List<Sample>> samples = new ArrayList<>();
        cluster.nodes().forEach(_ -> samples.add(new ArrayList<>()));
        while (Instant.now().isBefore(end)) {
            pause(1_000);
            for (int i = 0; i < samples.size(); i++) {
                Node node = cluster.nodes().get(i);
                samples.get(i).add(new Sample(node.anonymousBytes(), node.openFiles()));
            }
        }
        return samples;
    }

    private static void checkGrowth(List<List<Sample>> samples, boolean showsGrowth) {
        for (int i = 0; i < samples.size(); i++) {
            List<Sample> all = samples.get(i);
            Sample first = maximum(all.subList(0, all.size() / 3));
            Sample last = maximum(all.subList(2 * all.size() / 3, all.size()));
            System.out.printf(
                    "stability: n%d used at most %d MB, %d files in the first third of the calm"
                            + " time, %d MB, %d files in the last%n",
                    i + 1,
                    first.anonymousBytes() >> 20,
                    first.files(),
                    last.anonymousBytes() >> 20,
                    last.files());
            if (showsGrowth) {
                assertThat(last.anonymousBytes())
                        .as("memory")
                        .isLessThan((long) (GROWTH_MAX * first.anonymousBytes()));
                assertThat(last.files()).isLessThan(first.files() + FILES_GROWTH_MAX);
            }
        }
    }

    private static Sample maximum(List<Sample> samples) {
        return new Sample(
                samples.stream().mapToLong(Sample::anonymousBytes).max().orElseThrow(),
                samples.stream().mapToInt(Sample::files).max().orElseThrow());
    }

    private static void join(Thread thread) {
        try {
            thread.join();
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static void pause(int millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private static AssertionError interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new AssertionError(e);
    }
}
