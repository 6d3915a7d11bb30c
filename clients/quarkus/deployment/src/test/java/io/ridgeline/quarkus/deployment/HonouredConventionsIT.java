package io.ridgeline.quarkus.deployment;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quarkus.arc.profile.IfBuildProfile;
import io.quarkus.arc.properties.IfBuildProperty;
import io.quarkus.test.QuarkusUnitTest;
import io.ridgeline.adapter.group.ConsumerGroup;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.smallrye.common.annotation.Blocking;
import io.smallrye.common.annotation.NonBlocking;
import io.smallrye.health.SmallRyeHealthReporter;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.context.Dependent;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.inject.Alternative;
import jakarta.enterprise.inject.Produces;
import jakarta.enterprise.inject.Vetoed;
import jakarta.inject.Inject;
import jakarta.inject.Singleton;
import jakarta.transaction.Status;
import jakarta.transaction.TransactionSynchronizationRegistry;
import jakarta.transaction.Transactional;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.logging.Level;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// The conventions of Quarkus that apply to [ConsumerGroup], each with a group of its own. They
/// share one application, because each build takes seconds. Its health checks are tested here, too.
class HonouredConventionsIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    /// What the handler of each group has noted.
    private static final Map<String, String> SEEN = new ConcurrentHashMap<>();

    @RegisterExtension
    static final QuarkusUnitTest APPLICATION =
            new QuarkusUnitTest()
                    .withEmptyApplication()
                    .overrideConfigKey("quarkus.http.test-port", "0")
                    .overrideConfigKey("quarkus.arc.exclude-types", Excluded.class.getName())
                    .overrideRuntimeConfigKey("app.prefixes", "none-, book-2")
                    .overrideRuntimeConfigKey("app.group", "placeholders")
                    .setLogRecordPredicate(line -> line.getLevel().equals(Level.WARNING))
                    .assertLogRecords(lines ->
                            assertThat(lines)
                                    .anyMatch(line ->
                                            line.getMessage()
                                                    .contains("@NonBlocking of its class")));

    @Inject RidgelineClient client;
    @Inject SmallRyeHealthReporter health;

    static void see(String group, Object what) {
        SEEN.merge(group, what.toString(), (before, next) -> before + " " + next);
    }

    @Test
    void eachHandlerGetsItsEvents() {
        client.append("book-1").event("Lent", "{}").send();
        client.append("book-2").event("Lent", "{}").send();
        Map<String, String> expected =
                Map.ofEntries(
                        entry("placeholders", "book-2"),
                        entry("defaults", "book-1"),
                        entry("superclass", "book-1"),
                        entry("overridden", "override"),
                        entry("nearest", "book-1"),
                        entry("interface", "book-1"),
                        entry("default-method", "book-1"),
                        entry("generic", "Lent[]"),
                        entry("generic-interface", "book-1"),
                        entry("bridge", "book-1"),
                        entry("transactional", "true"),
                        entry("final", "true"),
                        entry("request", "1 1"),
                        entry("dependent", "1 2"),
                        entry("producer", "produced"),
                        entry("active-profile", "book-1"),
                        entry("blocking", "book-1"),
                        entry("non-blocking-class", "book-1"));

        assertThat(client.groups().list())
                .extracting(GroupStatus::name)
                .containsExactlyInAnyOrderElementsOf(expected.keySet());
        expected.keySet().forEach(group -> client.group(group).await(Position.START, PATIENCE));
        assertThat(SEEN).isEqualTo(expected);
        assertThat(client.groups().status("defaults").types())
                .containsExactlyInAnyOrder("Lent", "$skipped", "${literal}");
    }

    @Test
    void aStoppedGroupFailsOnlyTheCheckOfGroups() {
        client.append("bad-1").event("Bad", "{}").send();
        try (GroupMember member =
                client.group("by-code")
                        .type("Bad")
                        .attempts(1)
                        .start(event -> {
                            throw new IllegalStateException("a bug");
                        })) {
            await().atMost(PATIENCE)
                    .untilAsserted(() ->
                            assertThat(health.getHealthGroup("ridgeline").getPayload().toString())
                                    .contains("\"status\":\"DOWN\"")
                                    .contains("\"group.by-code\":\"stopped; 1 parked: bad-1@0\"")
                                    .contains("\"group.bridge\":\"running\""));
            assertThat(health.getReadiness().isDown()).isFalse();
            assertThat(health.getLiveness().isDown()).isFalse();
            assertThat(health.getHealth().isDown()).isFalse();

            client.groups().skip(member.group(), ParkedSelection.ALL, false);
            await().atMost(PATIENCE).until(() -> !health.getHealthGroup("ridgeline").isDown());
        } finally {
            client.groups().delete("by-code", false);
        }
    }

    static class Placeholders {
        @ConsumerGroup(name = "${app.group}", streamPrefixes = "${app.prefixes}")
        void configured(RecordedEvent event) {
            see("placeholders", event.stream());
        }

        @ConsumerGroup(
                name = "${app.absent:defaults}",
                key = "book-${app.absent:1}",
                types = {"${app.absent:Lent}", "$skipped", "$${literal}"})
        void byDefault(RecordedEvent event) {
            see("defaults", event.stream());
        }
    }

    abstract static class Base {
        @ConsumerGroup(name = "superclass", key = "book-1")
        void inherited(RecordedEvent event) {
            see("superclass", event.stream());
        }

        @ConsumerGroup(name = "overridden", key = "book-1")
        abstract void overridden(RecordedEvent event);

        @ConsumerGroup(name = "replaced")
        abstract void annotatedAgain(RecordedEvent event);
    }

    @ApplicationScoped
    static class Subclass extends Base {
        @Override
        void overridden(RecordedEvent event) {
            see("overridden", "override");
        }

        @Override
        @ConsumerGroup(name = "nearest", key = "book-1")
        void annotatedAgain(RecordedEvent event) {
            see("nearest", event.stream());
        }
    }

    /// Not a bean, like a fake in a test.
    static class SecondSubclass extends Placeholders {}

    abstract static class NeverExtended {
        @ConsumerGroup(name = "never-extended")
        void on(RecordedEvent event) {}
    }

    interface Handler<E> {
        @ConsumerGroup(name = "interface", key = "book-1")
        void plain(RecordedEvent event);

        @ConsumerGroup(name = "generic-interface", key = "book-1")
        void generic(E event);

        @ConsumerGroup(name = "default-method", key = "book-1")
        default void byDefault(RecordedEvent event) {
            see("default-method", event.stream());
        }
    }

    @ApplicationScoped
    static class Implementation implements Handler<RecordedEvent> {
        @Override
        public void plain(RecordedEvent event) {
            see("interface", event.stream());
        }

        @Override
        public void generic(RecordedEvent event) {
            see("generic-interface", event.stream());
        }
    }

    sealed interface BookEvent {}

    record Lent() implements BookEvent {}

    abstract static class Generic<E> {
        @ConsumerGroup(name = "generic", key = "book-1")
        void on(E event) {
            see("generic", String.valueOf(event));
        }
    }

    @Singleton
    static class Specific extends Generic<BookEvent> {}

    static class Bridged implements Consumer<RecordedEvent> {
        @Override
        @ConsumerGroup(name = "bridge", key = "book-1")
        public void accept(RecordedEvent event) {
            see("bridge", event.stream());
        }
    }

    @ApplicationScoped
    static class Intercepted {
        @Inject TransactionSynchronizationRegistry transactions;

        @Transactional
        @ConsumerGroup(name = "transactional", key = "book-1")
        void on(RecordedEvent event) {
            see("transactional", transactions.getTransactionStatus() == Status.STATUS_ACTIVE);
        }

        @Transactional
        @ConsumerGroup(name = "final", key = "book-1")
        final void onFinal(RecordedEvent event) {
            see("final", transactions.getTransactionStatus() == Status.STATUS_ACTIVE);
        }
    }

    @RequestScoped
    static class PerRequest {
        private int calls;

        @ConsumerGroup(name = "request", streamPrefixes = "book-")
        void on(RecordedEvent event) {
            see("request", ++calls);
        }
    }

    @Dependent
    static class DependentBean {
        private int calls;

        @ConsumerGroup(name = "dependent", streamPrefixes = "book-")
        void on(RecordedEvent event) {
            see("dependent", ++calls);
        }
    }

    record Product(String origin) {
        @ConsumerGroup(name = "producer", key = "book-1")
        void on(RecordedEvent event) {
            see("producer", origin);
        }
    }

    static class UnusedProduct {
        @ConsumerGroup(name = "inactive-producer")
        void on(RecordedEvent event) {}
    }

    static class Producers {
        @Produces
        @Singleton
        Product product() {
            return new Product("produced");
        }

        @Singleton
        @IfBuildProfile("prod")
        UnusedProduct unused() {
            return new UnusedProduct();
        }
    }

    @IfBuildProfile("test")
    static class ActiveProfile {
        @ConsumerGroup(name = "active-profile", key = "book-1")
        void on(RecordedEvent event) {
            see("active-profile", event.stream());
        }
    }

    @IfBuildProfile("prod")
    static class InactiveProfile {
        @ConsumerGroup(name = "inactive-profile")
        void on(RecordedEvent event) {}
    }

    @IfBuildProperty(name = "app.absent", stringValue = "true")
    static class InactiveProperty {
        @ConsumerGroup(name = "inactive-property")
        void on(RecordedEvent event) {}
    }

    @Alternative
    static class UnselectedAlternative {
        @ConsumerGroup(name = "unselected")
        void on(RecordedEvent event) {}
    }

    @Vetoed
    static class VetoedClass {
        @ConsumerGroup(name = "vetoed")
        void on(RecordedEvent event) {}
    }

    static class Excluded {
        @ConsumerGroup(name = "excluded")
        void on(RecordedEvent event) {}
    }

    static class BlockingMethod {
        @Blocking
        @ConsumerGroup(name = "blocking", key = "book-1")
        void on(RecordedEvent event) {
            see("blocking", event.stream());
        }
    }

    @NonBlocking
    static class NonBlockingClass {
        @ConsumerGroup(name = "non-blocking-class", key = "book-1")
        void on(List<RecordedEvent> events) {
            see("non-blocking-class", events.get(0).stream());
        }
    }
}
