package io.ridgeline.it.workflows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ridgeline.client.EventData;
import io.ridgeline.client.Group;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RetentionRule;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.SubscriptionBuilder;
import io.ridgeline.client.process.ProcessRunner;
import io.ridgeline.client.typed.TypedClient;
import io.ridgeline.it.process.Cli;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.testkit.TestStore;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The streams that a prefix selects among those of tenants and of the process `orders`.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class SelectedStreamsIT {
    private final TestStore store = TestStore.start();
    private final RidgelineClient client = store.client();

    @BeforeAll
    void fill() {
        ProcessRunner.builder(client, Orders.process(_ -> {}).build()).build().start();
        TypedClient.of(client)
                .events(Orders.Input.class)
                .append("in-7", List.of(new Orders.Told("7", "arm")))
                .send();
        store.advance(Orders.TIMEOUT);
        // It follows the events of the process in their partition.
        client.append("order-1").partitionKey("orders/events/7").event("Made", "{}").send();
        Stream.of("box-0", "acme/box-1", "bolt/box-2", "acme/old/box-3", "acme/events/4")
                .forEach(
                        stream -> client.append(stream).event(EventData.json("Made", "{}")).send());
        store.awaitIdle();
    }

    @AfterAll
    void stop() {
        store.close();
    }

    @ParameterizedTest
    @CsvSource({
        "'', in-7 order-1 box-0 acme/box-1 bolt/box-2 acme/old/box-3 acme/events/4",
        "order, order-1",
        "*/box-, acme/box-1 bolt/box-2",
        "*/box-*, acme/box-1 bolt/box-2",
        "*/events/, acme/events/4",
        "orders/events/, orders/events/7",
        "orders/inbox/, orders/inbox/7"
    })
    void everyKindOfReaderGetsTheSameStreams(String prefix, String names) {
        List<String> expected = Stream.of(names.split(" ", -1)).toList();
        Read read = client.read(Source.all());
        SubscriptionBuilder subscription = client.subscribe(Source.all());
        Group group = client.group("g" + Integer.toHexString(prefix.hashCode())).shared();
        if (!prefix.isEmpty()) {
            read.streamPrefix(prefix);
            subscription.streamPrefix(prefix);
            group.streamPrefix(prefix);
        }
        Set<String> subscribed = ConcurrentHashMap.newKeySet();
        Set<String> consumed = ConcurrentHashMap.newKeySet();

        try (var _ = subscription.ordered().start(event -> subscribed.add(event.stream()));
                var _ = group.start(event -> consumed.add(event.stream()))) {
            store.awaitIdle();
            await().atMost(Duration.ofMinutes(1)).until(() -> subscribed.containsAll(expected));
        }

        assertThat(read.stream().map(RecordedEvent::stream).distinct())
                .containsExactlyInAnyOrderElementsOf(expected);
        assertThat(subscribed).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(consumed).containsExactlyInAnyOrderElementsOf(expected);
    }

    /// Such readers check that no sequence is missing.
    @Test
    void readersOfPartitionsPassTheEventsOfAProcess() {
        assertThat(client.read(Source.all()).unordered().stream()).hasSize(7);
    }

    @Test
    void aTypeAndAnExportReachTheStreamsOfAProcess() {
        assertThat(client.read(Source.all()).type("Noted").stream()).hasSize(2);

        int port = Integer.parseInt(store.servers().replaceAll(".*:", ""));
        assertThat(
                        Cli.inThisJvm(TestEnvironment.folder(getClass(), "cli"), port)
                                .run("export")
                                .out())
                .contains("orders/events/7", "orders/inbox/7");
    }

    @Test
    void aRuleOfRetentionCannotNameAllTenants() {
        assertThatThrownBy(() ->
                        client.retention()
                                .set(
                                        RetentionRule.ofPrefix("*/box-")
                                                .withMaxAge(Duration.ofDays(1))))
                .hasMessageContaining("name one tenant");
    }
}
