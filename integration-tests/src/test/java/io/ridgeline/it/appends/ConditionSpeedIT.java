package io.ridgeline.it.appends;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.Append;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.storage.postgres.TestDatabase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Prints the rate of 16 writers in one partition key, with and without conditions by query, in
/// alternating rounds.
@Tag("long")
@Processes
class ConditionSpeedIT {
    private static final int WRITERS = 16;
    private static final int WARM_UP_ROUNDS = 5;
    private static final int ROUNDS = 5;
    private static final Duration ROUND = Duration.ofSeconds(1);
    private static final String KEY = "university";

    private enum Load {
        /// Without a condition.
        PLAIN,
        /// The position is that of the writer's last append.
        CONDITION,
        /// Without a condition, while another client keeps sending conditions that are too wide.
        BESIDE_WIDE_CONDITIONS
    }

    @ParameterizedTest
    @CsvSource({"file,1", "file,3", "postgres,1"})
    void compareRates(String storage, int nodes) throws Exception {
        Path folder = TestEnvironment.folder(ConditionSpeedIT.class, storage + nodes);
        try (TestDatabase database = TestDatabase.start(folder.resolve("postgres"), Map.of());
                LocalCluster cluster = LocalCluster.of(folder.resolve("nodes"), nodes)) {
            if (storage.equals("postgres")) {
                Node.Launcher node = cluster.launcher(1).with("ridgeline.storage.type", storage);
                database.newSettings()
                        .forEach((key, value) ->
                                node.with("ridgeline.storage.postgres." + key, value));
            }
            Map<Load, Long> appends = measure(cluster.start().addresses());
            appends.forEach((load, count) ->
                    System.out.printf(
                            "%s, %d nodes, %s: %,d appends/s, ratio %.2f%n",
                            storage,
                            nodes,
                            load,
                            count / ROUNDS / ROUND.toSeconds(),
                            (double) count / appends.getOrDefault(Load.PLAIN, 0L)));
        }
    }

    private static Map<Load, Long> measure(String servers) throws Exception {
        Map<Load, Long> appends = new EnumMap<>(Load.class);
        try (RidgelineClient client = RidgelineClient.connect(servers);
                RidgelineClient other = RidgelineClient.connect(servers);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            for (int i = 0; i < 300; i++) {
                Append filler = client.append("filler").partitionKey(KEY);
                IntStream.range(0, 100)
                        .forEach(n ->
                                filler.event(
                                        EventData.json("Filled", "{}")
                                                .withTag("side", "" + n % 2)));
                filler.send();
            }
            for (int round = -WARM_UP_ROUNDS; round < ROUNDS; round++) {
                for (Load load : Load.values()) {
                    long endNanos = System.nanoTime() + ROUND.toNanos();
                    List<Callable<Long>> tasks =
                            new ArrayList<>(
                                    Collections.nCopies(
                                            WRITERS, () -> write(client, load, endNanos)));
                    if (load == Load.BESIDE_WIDE_CONDITIONS) {
                        tasks.add(() -> sendWideConditions(other, endNanos));
                    }
                    for (Future<Long> task : threads.invokeAll(tasks)) {
                        long count = task.get();
                        appends.merge(load, round < 0 ? 0 : count, Long::sum);
                    }
                }
            }
        }
        return appends;
    }

    private static long write(RidgelineClient client, Load load, long endNanos) {
        String course = UUID.randomUUID().toString();
        Query query = Query.tags("course", course).types("Defined", "Subscribed");
        Position seen = Position.START;
        long count = 0;
        for (; System.nanoTime() - endNanos < 0; count++) {
            Append append =
                    client.append(course)
                            .partitionKey(KEY)
                            .event(
                                    EventData.json("Subscribed", "1".repeat(256))
                                            .withTag("course", course));
            switch (load) {
                case PLAIN, BESIDE_WIDE_CONDITIONS -> append.send();
                case CONDITION -> seen = append.expectNone(query, seen).send().position();
            }
        }
        return count;
    }

    private static long sendWideConditions(RidgelineClient client, long endNanos) {
        Append wide =
                client.append("wide")
                        .partitionKey(KEY)
                        .event("Never", "{}")
                        .expectNone(Query.tags("side", "0").tag("side", "1"), Position.START);
        while (System.nanoTime() - endNanos < 0) {
            assertThatThrownBy(wide::send)
                    .isInstanceOfSatisfying(
                            RidgelineException.class,
                            refused ->
                                    assertThat(refused.code())
                                            .isEqualTo(ErrorCode.CONDITION_TOO_WIDE));
        }
        return 0;
    }
}
