package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/// Uses two servers with the same store, of which the first one falls sick.
class SickNodeTest {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final InMemoryEventStore store = new InMemoryEventStore();
    private final FakeServer first = new FakeServer(store, "n1");
    private final FakeServer second = new FakeServer(store, "n2");
    private final RidgelineClient client =
            RidgelineClient.connect(first.address() + "," + second.address());

    @AfterEach
    void close() {
        first.release();
        client.close();
        first.close();
        second.close();
    }

    private CompletableFuture<AppendResult> append() {
        return client.append("a").event("T", "{}").sendAsync();
    }

    /// The client notices it with an append that gets no answer.
    private void makeFirstSick() {
        first.sayItIsSick();
        first.hold();
        assertThat(append()).succeedsWithin(PATIENCE);
        first.release();
    }

    @Test
    void appendsAndSubscriptionsMoveAwayWithoutALossOrARepetition() {
        append().join();
        List<Long> versions = new CopyOnWriteArrayList<>();
        try (Subscription _ =
                client.subscribe(Source.stream("a"))
                        .start(event -> versions.add(event.version()))) {
            await().atMost(PATIENCE).until(() -> versions.size() == 1);
            makeFirstSick();
            await().atMost(PATIENCE).until(() -> second.subscriptions() == 1);
            int before = first.messages().size();
            append().join();

            assertThat(first.messages()).hasSize(before);
            await().atMost(PATIENCE).until(() -> versions.size() == 3);
            assertThat(versions).containsExactly(0L, 1L, 2L);
        }
    }

    @Test
    void aSickNodeIsTheLastResort() {
        append().join();
        makeFirstSick();
        second.stop();
        assertThat(append()).succeedsWithin(PATIENCE);
        assertThat(client.read(Source.stream("a")).stream()).hasSize(3);
    }
}
