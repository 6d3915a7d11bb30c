package io.ridgeline.spring;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.adapter.testing.TestNode;
import io.ridgeline.client.Correlation;
import io.ridgeline.client.Delivery;
import io.ridgeline.client.MetadataProvider;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Tag;
import io.ridgeline.client.micrometer.ClientMetrics;
import io.ridgeline.client.typed.EventTypes;
import io.ridgeline.client.typed.TypedClient;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.springframework.beans.factory.BeanCreationException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.json.JsonMapper;

// Spring calls the handlers by reflection.
@SuppressWarnings({"UnusedMethod", "UnusedVariable"})
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class TypedEventsIT {
    private final TestNode node = TestNode.start(null);

    private final ApplicationContextRunner runner =
            new ApplicationContextRunner()
                    .withConfiguration(
                            AutoConfigurations.of(
                                    RidgelineAutoConfiguration.class,
                                    RidgelineMetricsAutoConfiguration.class))
                    .withPropertyValues("ridgeline.servers=" + node.servers());

    sealed interface LibraryEvent {}

    sealed interface BookEvent extends LibraryEvent {}

    record Lent(String memberName) implements BookEvent {}

    record Returned() implements BookEvent {}

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void recordsAreWrittenByTheMapperOfTheApplication() {
        runner.withBean(
                        JsonMapper.class,
                        () ->
                                JsonMapper.builder()
                                        .propertyNamingStrategy(PropertyNamingStrategies.SNAKE_CASE)
                                        .build())
                .run(context ->
                        assertThat(lend(context, "three").dataText())
                                .isEqualTo("{\"member_name\":\"ann\"}"));
        runner.withBean(
                        ObjectMapper.class,
                        () ->
                                new ObjectMapper()
                                        .setPropertyNamingStrategy(
                                                com.fasterxml.jackson.databind
                                                        .PropertyNamingStrategies.KEBAB_CASE))
                .run(context ->
                        assertThat(lend(context, "two").dataText())
                                .isEqualTo("{\"member-name\":\"ann\"}"));
    }

    @Test
    void aBeanProvidesTheMetadata() {
        runner.withBean(MetadataProvider.class, () -> () -> Map.of("user", "ann"))
                .withPropertyValues("ridgeline.propagate=tenant,user")
                .run(context -> {
                    RecordedEvent lent = lend(context, "audited");
                    assertThat(lent.metadataText()).isEqualTo("{\"user\":\"ann\"}");
                    assertThat(lent.tags()).containsExactly(new Tag("metadata.user", "ann"));
                });
    }

    @Test
    void onlyTypedEventsNeedJackson() throws Exception {
        Path output = Files.createTempFile("without-libraries", ".log");
        String classPath =
                Stream.of(System.getProperty("java.class.path").split(File.pathSeparator, -1))
                        .filter(jar ->
                                !jar.matches(
                                        ".*(jackson|micrometer-core|opentelemetry)[^/]*\\.jar"))
                        .collect(Collectors.joining(File.pathSeparator));
        Process process =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                                "-XX:TieredStopAtLevel=1",
                                "-cp",
                                classPath,
                                WithoutLibraries.class.getName(),
                                "--ridgeline.servers=" + node.servers(),
                                "--ridgeline.correlate=true")
                        .redirectErrorStream(true)
                        .redirectOutput(output.toFile())
                        .start();

        assertThat(process.waitFor()).as(Files.readString(output)).isZero();
        assertThat(Files.readString(output)).contains("appended", "typed events need Jackson");
        Files.delete(output);
    }

    /// An application that has none of the optional libraries.
    @EnableAutoConfiguration
    static class WithoutLibraries {
        public static void main(String[] args) {
            try (var context = SpringApplication.run(WithoutLibraries.class, args)) {
                context.getBean(RidgelineClient.class).append("plain").event("T", "{}").send();
                System.out.println("appended");
                context.getBean(TypedClient.class);
            } catch (BeanCreationException e) {
                System.out.println(e.getMostSpecificCause().getMessage());
            }
        }
    }

    @Test
    void handlersGetTheRecordsThatFitTheirParameters() {
        runner.withPropertyValues("ridgeline.correlate=true")
                .withBean(Handlers.class)
                .withBean(EventTypes.class, () -> EventTypes.of(BookEvent.class).ignoring("Dusted"))
                .run(context -> {
                    RidgelineClient client = context.getBean(RidgelineClient.class);
                    RecordedEvent lent = lend(context, "book-1");
                    client.append("book-1").event("Dusted", "{}").event("Returned", "{}").send();
                    for (String group : List.of("all", "loans", "batches")) {
                        client.group(group).await(Position.START, Duration.ofSeconds(60));
                    }

                    Handlers handlers = context.getBean(Handlers.class);
                    assertThat(handlers.all).containsExactly(new Lent("ann"), new Returned());
                    assertThat(handlers.batches).containsExactly(new Returned());
                    assertThat(client.read(Source.stream("mail-ann")).stream().toList())
                            .singleElement()
                            .satisfies(mail -> {
                                assertThat(mail.dataText()).isEqualTo("\"book-1, attempt 1\"");
                                assertThat(Correlation.causationId(mail))
                                        .contains(lent.id().toString());
                            });
                    assertThat(context).hasSingleBean(ClientMetrics.class);
                });
    }

    static final class Handlers {
        final List<BookEvent> all = new CopyOnWriteArrayList<>();
        final List<Returned> batches = new CopyOnWriteArrayList<>();
        private final RidgelineClient client;

        Handlers(RidgelineClient client) {
            this.client = client;
        }

        @ConsumerGroup(name = "all", streamPrefixes = "book-")
        void onAny(BookEvent event) {
            all.add(event);
        }

        @ConsumerGroup(name = "loans", streamPrefixes = "book-")
        void onLent(Lent event, RecordedEvent recorded, Delivery delivery) {
            client.append("mail-" + event.memberName())
                    .event(
                            "Sent",
                            "\"" + recorded.stream() + ", attempt " + delivery.attempt() + "\"")
                    .send();
        }

        @ConsumerGroup(name = "batches", streamPrefixes = "book-")
        void onReturned(List<Returned> events) {
            batches.addAll(events);
        }
    }

    private static RecordedEvent lend(ApplicationContext context, String stream) {
        context.getBean(TypedClient.class)
                .events(BookEvent.class)
                .append(stream, List.of(new Lent("ann")))
                .send();
        return context.getBean(RidgelineClient.class)
                .read(Source.stream(stream))
                .first()
                .orElseThrow();
    }
}
