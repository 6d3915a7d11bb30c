package io.ridgeline.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.client.PendingTimer;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.TimerChange;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/// Pending timers survive `export` and `import`. The test of an exact copy needs empty nodes.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class TimerExportIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Instant LATER = Instant.parse("2100-01-01T00:00:00.000001Z");

    private final Path folder = TestEnvironment.folder(TimerExportIT.class, "nodes");
    private final Store source = start("source");
    private final Store target = start("target");

    private record Store(Node node, Cli cli, RidgelineClient client) {
        List<String> types(String stream) {
            return client.read(Source.stream(stream)).stream().map(RecordedEvent::type).toList();
        }

        List<JsonNode> export() {
            Outcome exported = cli.run("export");
            assertThat(exported.exit()).as("%s", exported).isZero();
            return exported.lines();
        }

        List<JsonNode> timerLines() {
            return export().stream()
                    .filter(line -> line.get("type").asText().equals("$timer"))
                    .toList();
        }

        Outcome load(String lines, String... options) {
            return cli.command(
                            Stream.concat(Stream.of("import", "-"), Stream.of(options))
                                    .toArray(String[]::new))
                    .reading(lines)
                    .run();
        }
    }

    private Store start(String name) {
        Node node = Node.on(folder.resolve(name)).with("ridgeline.partitions", "2").start();
        return new Store(
                node,
                Cli.inThisJvm(folder, node.port()),
                RidgelineClient.builder()
                        .servers("127.0.0.1:" + node.port())
                        .timeout(PATIENCE)
                        .build());
    }

    @AfterAll
    void stop() {
        for (Store store : List.of(source, target)) {
            store.client.close();
            store.node.close();
        }
    }

    @Test
    @Order(1)
    void aCopyHasThePendingTimersPausedAndARepeatArmsNoneAgain() {
        assertThat(source.export()).isEmpty();
        RidgelineClient client = source.client;
        client.append("order-1")
                .event("Placed", "{}")
                .timer("cancelled", LATER, "Never")
                .timer("payment", LATER, "PaymentDue")
                .send();
        // These follow the last event.
        client.append("order-1").cancelTimer("cancelled").send();
        client.append("no-events")
                .partitionKey("shop")
                .timer(
                        TimerChange.at("ä", LATER, "T")
                                .withTag("user", "7")
                                .withMetadata(new byte[] {0, -1}))
                .send();
        client.append("overdue").timer(TimerChange.at("t", Instant.EPOCH, "Late").paused()).send();
        String export = source.cli.run("export").out();

        assertThat(
                        target.load(export, "--exact", "--dry-run", "--json")
                                .json()
                                .get("pausedTimers")
                                .asInt())
                .isEqualTo(3);
        assertThat(target.client.timers().list().stream()).isEmpty();
        assertThat(target.load(export, "--exact").out())
                .contains(
                        "1 new events",
                        "timers: 3 new, 0 already existed",
                        "ridgeline timer resume");

        assertThat(target.timerLines())
                .hasSize(3)
                .containsExactlyInAnyOrderElementsOf(source.timerLines());
        assertThat(target.client.timers().list().stream()).allMatch(PendingTimer::isPaused);
        assertThat(target.cli.run("timer", "list", "--due").out())
                .contains("overdue", "due, paused")
                .doesNotContain("order-1");

        target.cli.json("timer", "cancel", "order-1", "payment", "--yes");
        target.cli.json("timer", "resume");
        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(target.types("overdue")).containsExactly("Late"));
        assertThat(target.load(export, "--batch", "1").out())
                .contains("timers: 0 new, 3 already existed");
        assertThat(target.client.timers().list().stream())
                .singleElement()
                .matches(timer -> timer.stream().equals("no-events") && !timer.isPaused());

        assertThat(source.load(export).out()).contains("timers: 0 new, 3 already existed");
        assertThat(source.client.timers().pending("order-1"))
                .singleElement()
                .matches(timer -> !timer.isPaused());
    }

    @Test
    void whileTimersFireAnExportHasEachEitherPendingOrFired() {
        List<String> streams = IntStream.range(0, 300).mapToObj(i -> "firing-" + i).toList();
        IntStream.range(0, streams.size())
                .mapToObj(i ->
                        source.client
                                .append(streams.get(i))
                                .timer("t", Duration.ofMillis(10L * i), "Fired")
                                .sendAsync())
                .toList()
                .forEach(sent -> sent.join());

        Awaitility.await()
                .atMost(PATIENCE)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(1))
                .until(() -> {
                    List<JsonNode> lines =
                            source.export().stream()
                                    .filter(line ->
                                            line.get("stream").asText().startsWith("firing-"))
                                    .toList();
                    assertThat(lines)
                            .map(line -> line.get("stream").asText())
                            .containsExactlyInAnyOrderElementsOf(streams);
                    return lines.stream()
                            .allMatch(line -> line.get("type").asText().equals("Fired"));
                });
    }

    @Test
    void aTimerThatFiresBetweenTwoCopiesHasOneEvent() {
        source.client
                .append("between")
                .timer(TimerChange.at("t", Instant.EPOCH, "Once").paused())
                .send();
        assertThat(target.load(source.cli.run("export").out()).exit()).isZero();
        source.cli.json("timer", "fire", "between", "t", "--yes");
        assertThat(target.load(source.cli.run("export").out()).exit()).isZero();

        target.client.timers().resume();

        Awaitility.await()
                .atMost(PATIENCE)
                .until(() -> target.client.timers().pending("between").isEmpty());
        assertThat(target.types("between")).containsExactly("Once");
    }

    @Test
    void invalidTimersAreNamedByTheirLines() {
        String lines =
                """
                {"stream":"bad","type":"$timer","data":{"name":"a","type":"T"}}
                {"stream":"bad","type":"$timer","data":{"name":"a","type":"T","dueAt":"2100-01-01 10:00"}}
                {"stream":"bad","type":"$timer","data":{"name":"a/b","type":"T","dueAt":"2100-01-01T10:00:00Z"}}
                """;

        Outcome checked = target.load(lines, "--dry-run");
        assertThat(checked.exit()).isOne();
        assertThat(checked.out())
                .contains("line 1: the data of a timer", "line 2: dueAt:", "line 3: ");
        assertThat(target.load(lines).err()).contains("line 1: the data of a timer");
        assertThat(target.load(lines.lines().toList().getLast()).err())
                .contains("line 1: ", "name");
        assertThat(target.client.timers().pending("bad")).isEmpty();
    }
}
