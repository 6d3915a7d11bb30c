package io.ridgeline.kafka;

import static io.ridgeline.kafka.KafkaProcesses.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.adapter.local.LocalRidgeline;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.testkit.TestStore;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/// The connector in a real worker with exactly-once support, and a real broker.
@Tag("ci")
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ExactlyOnceIT {
    private static final String[] EXACTLY_ONCE = {"exactly.once.support", "required"};

    private final KafkaProcesses kafka =
            new KafkaProcesses("exactly-once", true, "-XX:TieredStopAtLevel=1");
    private final TestStore store = TestStore.start();
    private final RidgelineClient client = store.client();

    ExactlyOnceIT() throws IOException {}

    @AfterAll
    void stop() throws IOException {
        kafka.close();
        store.close();
    }

    private List<String> stored(String stream) {
        return client.read(Source.stream(stream)).stream().map(RecordedEvent::dataText).toList();
    }

    private void append(String stream, String... data) {
        List.of(data).forEach(each -> client.append(stream).event("Placed", each).send());
    }

    private String awaitFailure(String connector) {
        return await().atMost(PATIENCE)
                .until(() -> kafka.failureOf(connector), trace -> !trace.isEmpty());
    }

    @Test
    void eachEventIsInTheTopicOnceAndInOrderAfterKillsAndASplit() throws Exception {
        KillRun run = new KillRun(kafka, "killed");

        assertThat(run.run(1, EXACTLY_ONCE)).isEqualTo(run.stored());
    }

    @Test
    @Tag("long")
    void eachEventIsInTheTopicOnceAfterManyKillsAndSplits() throws Exception {
        KillRun run = new KillRun(kafka, "often");

        assertThat(run.run(5, EXACTLY_ONCE)).isEqualTo(run.stored());
    }

    @Test
    void theConnectorOfTheTutorialSendsOnlyTheEventsOfShows() throws Exception {
        String page = Files.readString(Path.of("../../docs/getting-started/tutorial.md"));
        String settings = page.split("connectors/shows/config -d '", 2)[1].split("'", 2)[0];
        append("customer-ann", "\"Ann\"");
        append("show-gala", "1", "2");
        try (Topic topic = new Topic(kafka, "shows", Map.of())) {
            kafka.change(
                    "PUT",
                    "/connectors/shows/config",
                    settings.replace("localhost:8080", store.servers()));
            topic.readUntil(() -> topic.values().contains("2"));

            assertThat(topic.values()).containsExactly("1", "2");
        }
    }

    @Test
    void retentionWaitsForKafka() throws Exception {
        client.retention().set(RetentionRule.ofPrefix("kept").withMaxAge(Duration.ofHours(1)));
        try (Topic topic = new Topic(kafka, "kept", Map.of())) {
            kafka.create(Connectors.settings("kept", store.servers(), EXACTLY_ONCE));
            append("kept-1", "1");
            topic.readUntil(() -> !topic.records.isEmpty());

            kafka.killBroker();
            try {
                append("kept-1", "2", "3");
                append("keptByNobody", "1");
                store.advance(Duration.ofDays(2));

                assertThat(stored("keptByNobody")).isEmpty();
                assertThat(stored("kept-1")).endsWith("2", "3");
            } finally {
                // The events that the task has taken are lost with it.
                kafka.killWorker();
                kafka.startBroker();
                kafka.startWorker();
            }
            topic.readUntil(() -> topic.values().contains("3"));

            assertThat(topic.values()).containsExactly("1", "2", "3");
            await().atMost(PATIENCE)
                    .until(() -> client.groups().status("kafka-kept").lagEvents().orElse(1) == 0);
            store.advance(Duration.ofMinutes(2));
            assertThat(stored("kept-1")).isEmpty();
            assertThat(kafka.failureOf("kept")).isEmpty();
        }
    }

    @Test
    void anEventThatIsTooLargeFailsTheTaskWithARemedyThatWorks() throws Exception {
        String largest = "\"" + "x".repeat(19_500) + "\"";
        append("large-1", "1", largest, "\"" + "x".repeat(20_000) + "\"", "4");
        try (Topic topic = new Topic(kafka, "large", Map.of("max.message.bytes", "20000"))) {
            kafka.create(
                    Connectors.settings(
                            "large",
                            store.servers(),
                            Settings.RECORD_BYTES_MAX,
                            "20000",
                            "producer.override.max.request.size",
                            "20000"));

            String failure = awaitFailure("large").lines().findFirst().orElseThrow();
            assertThat(failure)
                    .contains("version 2 of stream large-1", "ridgeline.record.max.bytes is 20000");

            kafka.change("PUT", "/connectors/large/stop", "");
            String offsets = failure.substring(failure.indexOf("{\"offsets\""));
            await().atMost(PATIENCE)
                    .until(() ->
                            kafka.call("PATCH", "/connectors/large/offsets", offsets).statusCode()
                                    == 200);
            kafka.change("PUT", "/connectors/large/resume", "");
            topic.readUntil(() -> topic.values().contains("4"));

            assertThat(topic.values()).containsExactly("1", largest, "4");
        }
    }

    @Test
    void aTopicWithALowerLimitFailsTheTaskAndLosesNothing() throws Exception {
        append("small-1", "\"" + "x".repeat(20_000) + "\"");
        try (Topic _ = new Topic(kafka, "small", Map.of("max.message.bytes", "10000"))) {
            kafka.create(Connectors.settings("small", store.servers()));

            assertThat(awaitFailure("small")).contains("RecordTooLargeException");
            assertThat(kafka.change("GET", "/connectors/small/offsets", ""))
                    .isEqualTo("{\"offsets\":[]}");
        }
    }

    @Test
    void validationNamesEachWrongSetting() {
        HttpResponse<String> refused =
                kafka.tryCreate(
                        Connectors.settings(
                                "wrong",
                                store.servers(),
                                Settings.FORMAT,
                                "avro",
                                "ridgeline.tokn",
                                "misplaced-secret",
                                "errors.tolerance",
                                "all"));

        assertThat(refused.statusCode()).isEqualTo(400);
        assertThat(refused.body())
                .contains("3 error(s)", "ridgeline.format", "ridgeline.tokn", "errors.tolerance")
                .doesNotContain("misplaced-secret");
    }

    @Test
    void aReaderOfSomeStreamsSufficesAndItsTokenStaysOutOfTheLog(@TempDir Path folder)
            throws Exception {
        String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        String keys = " -alias node -keystore node.p12 -storepass secret";
        run(folder, keytool, "-genkeypair -keyalg EC -dname CN=test -ext san=ip:127.0.0.1" + keys);
        run(folder, keytool, "-exportcert -rfc -file ca.pem" + keys);
        String ridgeline = LocalRidgeline.findCommand().toString();
        String reader = run(folder, ridgeline, "user add kafka --role reader --streams secure-");
        String writer = run(folder, ridgeline, "user add shop --role writer");
        Path ca = folder.resolve("ca.pem");
        Map<String, String> secured =
                Map.of(
                        "ridgeline.tls.certificate",
                        "node.p12",
                        "ridgeline.tls.password",
                        "secret",
                        "ridgeline.auth.users",
                        "conf/users.properties");
        try (LocalRidgeline node =
                        LocalRidgeline.builder().folder(folder).settings(secured).start();
                RidgelineClient shop =
                        RidgelineClient.builder()
                                .servers(node.servers())
                                .tls(ca)
                                .token(writer)
                                .build();
                Topic topic = new Topic(kafka, "secure", Map.of())) {
            Map<String, String> settings =
                    Connectors.settings(
                            "secure",
                            node.servers(),
                            Settings.TLS_CA,
                            ca.toString(),
                            Settings.TOKEN,
                            reader + "x");
            assertThat(kafka.tryCreate(settings).body())
                    .contains("ridgeline.token: ")
                    .doesNotContain(reader);

            settings.put(Settings.TOKEN, reader);
            kafka.create(settings);
            shop.append("secure-1").event("Placed", "1").send();
            topic.readUntil(() -> !topic.records.isEmpty());
            long ordinal =
                    Long.parseLong(Topic.header(topic.records.getFirst(), "ridgeline_ordinal"));
            await().atMost(PATIENCE)
                    .until(() -> shop.groups().status("kafka-secure").checkpoint() >= ordinal);
            kafka.change("DELETE", "/connectors/secure", "");
        }

        assertThat(kafka.log("worker"))
                .contains("Creating connector secure")
                .doesNotContain(reader);
    }

    private static String run(Path folder, String program, String arguments)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(program));
        command.addAll(List.of(arguments.split(" ")));
        Process process =
                new ProcessBuilder(command)
                        .directory(folder.toFile())
                        .redirectError(ProcessBuilder.Redirect.DISCARD)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(process.waitFor()).as(arguments).isZero();
        return output.strip();
    }
}
