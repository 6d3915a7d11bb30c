package io.ridgeline.it.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.util.concurrent.Uninterruptibles;
import io.ridgeline.it.load.ClusterLoad;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Measures the throughput of two nodes in turns: one with the default monitoring, and one that
/// neither times appends nor takes samples. Single nodes show the cost most clearly, because they
/// do the least other work.
@Tag("long")
@Processes
class MonitoringCostIT {
    private static final int WARM_UP_ROUNDS = 15;
    private static final Duration TURN = Duration.ofSeconds(1);

    @Test
    void printsTheRatioOfTheMedians() {
        Path folder = TestEnvironment.folder(MonitoringCostIT.class, "nodes");
        try (Node with = Node.on(folder.resolve("with")).start();
                Node without =
                        Node.on(folder.resolve("without"))
                                .with("ridgeline.monitoring.latencies", "false")
                                .with("ridgeline.monitoring.interval", "10m")
                                .start()) {
            for (int callers : List.of(64, 1)) {
                List<Long> monitored = new ArrayList<>();
                List<Long> bare = new ArrayList<>();
                for (int round = 0;
                        round
                                < WARM_UP_ROUNDS
                                        + TestEnvironment.setting("it.monitoring.rounds", 31);
                        round++) {
                    monitored.add(appends(with, callers));
                    bare.add(appends(without, callers));
                }
                System.out.printf(
                        "%d callers: %.3f of the throughput without monitoring; quartiles %s and %s%n",
                        callers,
                        (double) quartiles(monitored).get(1) / quartiles(bare).get(1),
                        quartiles(monitored),
                        quartiles(bare));
            }
            assertThat(with.metric("ridgeline_append_seconds_count")).isPositive();
            assertThat(without.metric("ridgeline_append_seconds_count")).isZero();
        }
    }

    private static long appends(Node node, int callers) {
        try (ClusterLoad load =
                ClusterLoad.start("127.0.0.1:" + node.port(), callers, Duration.ofMinutes(1))
                        .atFullSpeed()) {
            load.awaitMore(callers);
            long before = load.acknowledged();
            Uninterruptibles.sleepUninterruptibly(TURN);
            return load.acknowledged() - before;
        }
    }

    private static List<Long> quartiles(List<Long> rounds) {
        List<Long> sorted = rounds.stream().skip(WARM_UP_ROUNDS).sorted().toList();
        return Stream.of(1, 2, 3).map(quarter -> sorted.get(sorted.size() * quarter / 4)).toList();
    }
}
