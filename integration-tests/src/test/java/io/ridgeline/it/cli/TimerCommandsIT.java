package io.ridgeline.it.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.client.PendingTimer;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// `ridgeline timer`, and the client's [Timers] below it.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TimerCommandsIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);
    private static final Instant LATER = Instant.parse("2100-01-01T00:00:00Z");

    private final Path folder = TestEnvironment.folder(TimerCommandsIT.class, "node");
    private final Node node =
            Node.on(folder.resolve("data")).with("ridgeline.partitions", "2").start();
    private final Cli cli = Cli.inThisJvm(folder, node.port());
    private final RidgelineClient client =
            RidgelineClient.builder().servers("127.0.0.1:" + node.port()).timeout(PATIENCE).build();

    @AfterAll
    void stop() {
        client.close();
        node.close();
    }

    private Outcome run(String line) {
        return cli.run(line.split(" ", -1));
    }

    private JsonNode json(String line) {
        return cli.json(line.split(" ", -1));
    }

    private List<String> types(String stream) {
        return client.read(Source.stream(stream)).stream().map(RecordedEvent::type).toList();
    }

    @Test
    void aTimerIsListedWithItsFields() {
        JsonNode set =
                json(
                        "timer set listed pay --type Due --at 2100-01-01T00:00:00Z --tag a=1 --partition-key shop");

        JsonNode timer = json("timer list --stream listed --partition-key shop");
        assertThat(timer.get("id")).isEqualTo(set.get("id"));
        assertThat(timer.toString())
                .startsWith("{\"stream\":\"listed\",\"partitionKey\":\"shop\",\"name\":\"pay\"")
                .contains(
                        "\"type\":\"Due\",\"dueAt\":\"2100-01-01T00:00:00Z\"",
                        "\"due\":false,\"paused\":false",
                        "\"tags\":{\"a\":\"1\"}");
        assertThat(timer.at("/metadata/$timer").asText()).isEqualTo("pay");
        assertThat(run("timer list --stream listed --partition-key shop").out())
                .containsPattern("listed \\(key shop\\) +pay +Due +2100-01-01T00:00:00Z +waiting");
        assertThat(run("timer list --stream listed").out()).isEqualTo("no pending timers\n");
        assertThat(run("timer list --stream listed --partition-key shop --due").out())
                .isEqualTo("no due timers\n");
    }

    @Test
    void firingAndCancellingNeedConsent() {
        client.append("ended").timer("a", LATER, "A").timer("b", LATER, "B").send();

        for (String command : List.of("timer fire ended a", "timer cancel ended b")) {
            assertThat(run(command))
                    .satisfies(refused -> {
                        assertThat(refused.exit()).isEqualTo(2);
                        assertThat(refused.err()).contains("add --yes");
                    });
            assertThat(run(command + " --dry-run").out()).startsWith("dry run: timer ");
        }
        assertThat(client.timers().pending("ended"))
                .extracting(PendingTimer::name)
                .containsExactly("a", "b");

        assertThat(run("timer fire ended a --yes").out())
                .startsWith("fired: timer a of ended appends A now");
        assertThat(json("timer cancel ended b --yes").at("/timer/type").asText()).isEqualTo("B");
        assertThat(types("ended")).containsExactly("A");
        assertThat(run("timer fire ended b").out())
                .startsWith("unchanged: timer b of ended is not pending");
        assertThat(json("timer cancel ended a").toString())
                .isEqualTo("{\"changed\":false,\"timer\":null,\"dryRun\":false}");
    }

    @Test
    void aRepeatLeavesALaterTimerWithTheSameNameAlone() {
        String set = "timer set repeated t --type First --in 30d --id " + UUID.randomUUID();
        json(set);
        PendingTimer first = client.timers().pending("repeated").getFirst();
        assertThat(client.timers().fire(first)).isTrue();
        client.append("repeated").timer("t", LATER, "Second").send();

        assertThat(json(set).get("duplicate").asBoolean()).isTrue();
        assertThat(client.timers().fire(first)).isFalse();
        assertThat(client.timers().cancel(first)).isFalse();
        assertThat(
                        json("timer cancel repeated t --yes --id " + first.id())
                                .get("changed")
                                .asBoolean())
                .isFalse();

        assertThat(client.timers().pending("repeated"))
                .extracting(PendingTimer::type)
                .containsExactly("Second");
        assertThat(types("repeated")).containsExactly("First");
    }

    @Test
    void aListGoesOverPages() {
        IntStream.range(0, 1_100)
                .mapToObj(i -> client.append("many-" + i).timer("t", LATER, "T").sendAsync())
                .toList()
                .forEach(sent -> sent.join());

        assertThat(cli.lines("timer", "list"))
                .map(timer -> timer.get("stream").asText())
                .filteredOn(stream -> stream.startsWith("many-"))
                .hasSize(1_100)
                .doesNotHaveDuplicates();
        Outcome table = run("timer list");
        assertThat(table.out()).hasLineCount(1_001);
        assertThat(table.err()).contains("there are more timers");
    }

    @Test
    void aDelayEndsWithTheEvent() {
        json("timer set soon t --type Rang --in 1ms");

        Awaitility.await()
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(types("soon")).containsExactly("Rang"));
    }

    @Test
    void namesCannotControlTheTerminal() {
        client.append("escaped").timer("a\u202eb", LATER, "T").send();

        for (String command :
                List.of("timer list --stream escaped", "timer fire escaped a\u202eb --dry-run")) {
            assertThat(run(command).out()).contains("a\\u202eb").doesNotContain("\u202e");
        }
    }

    @Test
    void wrongUsageIsNamed() {
        assertThat(run("timer set s t --type T").err()).contains("one of --in and --at");
        assertThat(run("timer set s t --type T --at 1960-01-01T00:00:00Z").err())
                .contains("from 1970");
        assertThat(run("timer list --partition-key k").err()).contains("needs --stream");
        assertThat(cli.run("timer", "cancel", "", "t").err()).contains("must not be empty");
    }
}
