package io.ridgeline.it.layout;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.LayoutChange;
import io.ridgeline.client.Operations;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.spi.event.Slots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAccumulator;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Measures how long writes wait during splits and merges, and what ancestors cost afterwards. It
/// prints the results, and requires only that no write fails.
///
/// Of two partitions on three nodes, one is split and merged again three times. The other one is
/// the control.
@Tag("long")
@Processes
class SplitCostIT {
    private static final int WRITERS = 16;
    private static final Duration TURN = Duration.ofSeconds(2);
    private static final List<String> CHANGING = keys(true);
    private static final List<String> CONTROL = keys(false);

    private record Measurement(double appendsPerSecond, double longestMillis) {}

    private static List<String> keys(boolean ofFirstPartition) {
        return IntStream.range(0, 2_000)
                .mapToObj(i -> "key-" + i)
                .filter(key -> (Slots.slotOf(key) < Slots.COUNT / 2) == ofFirstPartition)
                .toList();
    }

    @Test
    void noWriteFails() {
        try (LocalCluster cluster =
                        LocalCluster.of(
                                        TestEnvironment.folder(SplitCostIT.class, "cluster"),
                                        3,
                                        launcher ->
                                                launcher.with("ridgeline.partitions", "2")
                                                        .withoutHandBack())
                                .start();
                RidgelineClient client = RidgelineClient.connect(cluster.addresses())) {
            for (int turn = 0; turn < 5; turn++) {
                measure(client, CHANGING, SplitCostIT::idle);
                measure(client, CONTROL, SplitCostIT::idle);
            }
            for (int parent = 0, child = 2; child < 11; parent = child + 2, child += 3) {
                measureChange(client, "split", LayoutChange.split(parent));
                measureChange(client, "merge", LayoutChange.merge(child, child + 1));
            }
            List<Double> ratios = new ArrayList<>();
            for (int turn = 0; turn < 9; turn++) {
                ratios.add(
                        measure(client, CHANGING, SplitCostIT::idle).appendsPerSecond()
                                / measure(client, CONTROL, SplitCostIT::idle).appendsPerSecond());
            }
            ratios.sort(null);
            System.out.printf(
                    "appends in generation 7 to those in generation 1: %.2f (%.2f to %.2f)%n",
                    ratios.get(4), ratios.getFirst(), ratios.getLast());
            assertThat(client.partitions()).hasSize(11);
        }
    }

    private static void measureChange(RidgelineClient client, String name, LayoutChange change) {
        Operations operations = client.operations();
        Measurement before = measure(client, CHANGING, SplitCostIT::idle);
        Measurement during =
                measure(
                        client,
                        CHANGING,
                        () -> {
                            long old = operations.layout().version();
                            operations.changeLayout(change);
                            idle();
                            Awaitility.await()
                                    .atMost(Duration.ofMinutes(1))
                                    .until(
                                            operations::layout,
                                            layout -> layout.version() > old && layout.settled());
                        });
        System.out.printf(
                "%s: the longest append took %.0f ms, and %.0f ms in the seconds before%n",
                name, during.longestMillis(), before.longestMillis());
    }

    private static void idle() {
        LockSupport.parkNanos(TURN.toNanos());
    }

    private static Measurement measure(
            RidgelineClient client, List<String> keys, Runnable meanwhile) {
        AtomicBoolean isDone = new AtomicBoolean();
        LongAdder appends = new LongAdder();
        LongAccumulator longestNanos = new LongAccumulator(Math::max, 0);
        long startNanos = System.nanoTime();
        List<CompletableFuture<Void>> writers =
                IntStream.range(0, WRITERS)
                        .mapToObj(writer ->
                                CompletableFuture.runAsync(
                                        () -> {
                                            for (int i = writer; !isDone.get(); i += WRITERS) {
                                                long sentAt = System.nanoTime();
                                                client.append(keys.get(i % keys.size()))
                                                        .event("Written", "{}")
                                                        .send();
                                                longestNanos.accumulate(System.nanoTime() - sentAt);
                                                appends.increment();
                                            }
                                        },
                                        Thread::startVirtualThread))
                        .toList();
        meanwhile.run();
        isDone.set(true);
        writers.forEach(CompletableFuture::join);
        return new Measurement(
                appends.sum() * 1e9 / (System.nanoTime() - startNanos), longestNanos.get() / 1e6);
    }
}
