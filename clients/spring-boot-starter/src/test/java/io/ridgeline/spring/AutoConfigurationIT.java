package io.ridgeline.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.adapter.local.LocalRidgeline;
import io.ridgeline.adapter.testing.TestNode;
import io.ridgeline.client.Delivery;
import io.ridgeline.client.EventData;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;

// Spring calls the handlers by reflection.
@SuppressWarnings({"UnusedMethod", "UnusedVariable"})
class AutoConfigurationIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final ApplicationContextRunner runner =
            new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(
                                    RidgelineAutoConfiguration.class,
                                    RidgelineHealthAutoConfiguration.class));

    @Test
    void anApplicationStartsWithoutItsClusterAndIsDown() {
        runner.withPropertyValues("ridgeline.servers=localhost:1")
                .withBean(RidgelineClientCustomizer.class, () -> RidgelineClient.Builder::failFast)
                .run(context -> assertThat(status(context)).isEqualTo(Status.DOWN));
    }

    @Test
    void healthCanBeSwitchedOff() {
        runner.withPropertyValues("management.health.ridgeline.enabled=false")
                .run(context ->
                        assertThat(context)
                                .hasSingleBean(RidgelineClient.class)
                                .doesNotHaveBean(HealthIndicator.class));
    }

    @Test
    void theBeansOfTheApplicationHavePriority() {
        runner.withPropertyValues("ridgeline.local.enabled=true")
                .withBean(RidgelineConnectionDetails.class, () -> () -> "localhost:1")
                .withBean(
                        "own", RidgelineClient.class, () -> RidgelineClient.connect("localhost:1"))
                .run(context ->
                        assertThat(context)
                                .hasSingleBean(RidgelineClient.class)
                                .doesNotHaveBean(LocalRidgeline.class));
    }

    @Test
    @Tag("ci")
    void theClientEncryptsAndLogsIn(@TempDir Path folder) throws IOException {
        String keytool = Path.of(System.getProperty("java.home"), "bin", "keytool").toString();
        String store = " -alias node -keystore node.p12 -storepass secret";
        run(folder, keytool, "-genkeypair -keyalg EC -dname CN=test -ext san=ip:127.0.0.1" + store);
        run(folder, keytool, "-exportcert -rfc -file ca.pem" + store);
        String token =
                run(
                        folder,
                        LocalRidgeline.findCommand().toString(),
                        "user add alice --role writer");
        Map<String, String> settings =
                Map.of(
                        "ridgeline.tls.certificate",
                        "node.p12",
                        "ridgeline.tls.password",
                        "secret",
                        "ridgeline.auth.users",
                        "conf/users.properties");

        try (LocalRidgeline node =
                LocalRidgeline.builder().folder(folder).settings(settings).start()) {
            ApplicationContextRunner encrypted =
                    runner.withPropertyValues(
                            "ridgeline.servers=" + node.servers(),
                            "ridgeline.tls.ca=" + folder.resolve("ca.pem"));
            encrypted
                    .withPropertyValues("ridgeline.token=" + token)
                    .run(context -> assertThat(status(context)).isEqualTo(Status.UP));
            encrypted.run(context -> assertThat(status(context)).isEqualTo(Status.DOWN));
        }
    }

    @Test
    void aMemberWithoutItsClusterIsDown() throws IOException {
        try (Socket absent = new Socket()) {
            connectedTo(absent)
                    .withPropertyValues("ridgeline.timeout=200ms")
                    .withBean(Projection.class)
                    .run(context ->
                            assertThat(detail(context, "group.books"))
                                    .startsWith("not connected: "));
        }
    }

    @Test
    void aWrongHandlerIsNamedAtTheStart() throws IOException {
        Map<Object, String> problems =
                Map.of(
                        new Object() {
                                    @ConsumerGroup(name = "g")
                                    void on(String event) {}
                                },
                                "on takes [java.lang.String], expected a RecordedEvent",
                        new Object() {
                                    @ConsumerGroup(name = "g")
                                    void on(List<String> events) {}
                                },
                                "on takes [java.util.List<java.lang.String>]",
                        new Object() {
                                    @ConsumerGroup(name = "g")
                                    void on() {}
                                },
                                "on takes []",
                        new Object() {
                                    @ConsumerGroup(name = "g")
                                    boolean on(RecordedEvent event) {
                                        return true;
                                    }
                                },
                                "on returns boolean, expected void",
                        new Object() {
                                    @ConsumerGroup(name = "g")
                                    private void on(RecordedEvent event) {}
                                },
                                "on must be neither private nor static",
                        new Object() {
                                    @ConsumerGroup(name = "g", concurrency = 2)
                                    void on(RecordedEvent event) {}
                                },
                                "needs the mode SHARED",
                        new Object() {
                                    @ConsumerGroup(name = "g")
                                    void one(RecordedEvent event) {}

                                    @ConsumerGroup(name = "g")
                                    void other(RecordedEvent event) {}
                                },
                                "give each handler a group of its own");
        try (Socket absent = new Socket()) {
            ApplicationContextRunner application = connectedTo(absent);
            problems.forEach((bean, problem) ->
                    application
                            .withBean("handler", Object.class, () -> bean)
                            .run(context ->
                                    assertThat(context)
                                            .getFailure()
                                            .hasMessageContaining(problem)));
        }
    }

    @Test
    void annotatedMethodsAreMembersWhileTheApplicationRuns() {
        try (TestNode node = TestNode.start(null);
                RidgelineClient client = RidgelineClient.connect(node.servers())) {
            ApplicationContextRunner connected =
                    runner.withPropertyValues("ridgeline.servers=" + node.servers());
            append(client, "book-1", "Lent", "old");
            connected
                    .withBean(Projection.class)
                    .withBean(Reminders.class)
                    .run(context -> {
                        await().until(() -> status(context).equals(Status.UP));
                        append(client, "book-1", "Lent", "new");
                        append(client, "book-1", "Returned", "other type");
                        append(client, "book-2", "Lent", "other key");
                        append(client, "member-1", "Lent", "other prefix");
                        client.group("books").await(Position.START, PATIENCE);
                        client.group("reminders").await(Position.START, PATIENCE);

                        assertThat(context.getBean(Projection.class).seen)
                                .containsExactly("old", "new", "other key");
                        assertThat(context.getBean(Reminders.class).seen)
                                .containsExactly("new, attempt 2", "other type, attempt 2");
                        assertThat(detail(context, "group.books"))
                                .isEqualTo("connected, with 100% of the streams");

                        client.groups().delete("reminders", false);
                        await().until(() ->
                                detail(context, "group.reminders").startsWith("ended: "));
                        assertThat(status(context)).isEqualTo(Status.DOWN);
                    });
            await().until(() -> client.groups().status("books").members().isEmpty());

            Object changed =
                    new Object() {
                        @ConsumerGroup(name = "books")
                        void on(RecordedEvent event) {}
                    };
            connected
                    .withBean("handler", Object.class, () -> changed)
                    .run(context ->
                            assertThat(context)
                                    .getFailure()
                                    .hasStackTraceContaining("on cannot join group books"));
        }
    }

    static final class Projection {
        final List<String> seen = new CopyOnWriteArrayList<>();

        @ConsumerGroup(name = "books", streamPrefixes = "book-", types = "Lent")
        void on(List<RecordedEvent> events) {
            events.forEach(event -> seen.add(event.dataText()));
        }
    }

    static final class Reminders {
        final List<String> seen = new CopyOnWriteArrayList<>();

        @ConsumerGroup(
                name = "reminders",
                mode = ConsumerGroup.Mode.SHARED,
                key = "book-1",
                start = ConsumerGroup.Start.END,
                concurrency = 2,
                attempts = 2)
        void on(RecordedEvent event, Delivery delivery) throws IOException {
            if (delivery.attempt() == 1) {
                throw new IOException("the mail server is down");
            }
            seen.add(event.dataText() + ", attempt " + delivery.attempt());
        }
    }

    /// Reserves a port on which nothing listens.
    private ApplicationContextRunner connectedTo(Socket absent) throws IOException {
        absent.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
        return runner.withPropertyValues("ridgeline.servers=localhost:" + absent.getLocalPort());
    }

    private static void append(RidgelineClient client, String stream, String type, String text) {
        client.append(stream).event(EventData.of(type, "text/plain", text.getBytes(UTF_8))).send();
    }

    private static String detail(ApplicationContext context, String key) {
        return String.valueOf(
                requireNonNull(context.getBean(HealthIndicator.class).health())
                        .getDetails()
                        .get(key));
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(PATIENCE);
    }

    private static Status status(ApplicationContext context) {
        return requireNonNull(context.getBean(HealthIndicator.class).health()).getStatus();
    }

    private static String run(Path folder, String program, String arguments) throws IOException {
        List<String> line =
                Stream.concat(Stream.of(program), Stream.of(arguments.split(" ", -1))).toList();
        Process process =
                new ProcessBuilder(line)
                        .directory(folder.toFile())
                        .redirectError(ProcessBuilder.Redirect.INHERIT)
                        .start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.onExit().join().exitValue()).isZero();
        return output.strip();
    }
}
