package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/// Uses two servers with the same store, of which the first one is in another region.
class NearNodeTest {
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @Test
    void aSubscriptionMovesToTheNearNodeWithoutALossOrARepetition() {
        InMemoryEventStore store = new InMemoryEventStore();
        List<Long> versions = new CopyOnWriteArrayList<>();
        try (FakeServer far = new FakeServer(store, "n1");
                FakeServer near = new FakeServer(store, "n2");
                RidgelineClient client =
                        RidgelineClient.connect(far.address() + "," + near.address())) {
            far.answerProbesAfter(Duration.ofMillis(80));
            client.append("a").event("T", "{}").send();
            try (Subscription _ =
                    client.subscribe(Source.stream("a"))
                            .start(event -> versions.add(event.version()))) {
                await().atMost(PATIENCE).until(() -> near.subscriptions() == 1);
                client.append("a").event("T", "{}").send();

                await().atMost(PATIENCE).until(() -> versions.size() == 2);
                assertThat(versions).containsExactly(0L, 1L);
            }
        }
    }
}
