package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/// A blocking caller that is alone runs the client's event loop, which changes nothing else.
@Timeout(60)
class LoneCallerTest {
    private final InMemoryEventStore store = new InMemoryEventStore();
    private final FakeServer server = new FakeServer(store, "n1");
    private volatile @Nullable Thread lastReader;
    private final RidgelineClient client = RidgelineClient.connect(server.address());

    @BeforeEach
    void observe() {
        client.observe(
                new ClientObserver() {
                    @Override
                    public void onAppend(int events, long nanos, @Nullable ErrorCode failure) {
                        lastReader = Thread.currentThread();
                    }
                });
    }

    @AfterEach
    void stop() {
        client.close();
        server.close();
    }

    private Append append() {
        return client.append("a").event("T", "1");
    }

    private void appendUntilTheCallerReadsItsAnswer() {
        do {
            append().send();
        } while (!Thread.currentThread().equals(lastReader));
    }

    /// Runs an action on another thread once the server has the next append.
    private void onceTheAppendHasArrived(Runnable action) {
        int before = server.messages().size();
        Thread.ofPlatform()
                .start(() -> {
                    await().pollInterval(Duration.ofMillis(1))
                            .until(() -> server.messages().size() > before);
                    action.run();
                });
    }

    @Test
    void aCallerIsAloneAgainAfterCallsOfAllKinds() {
        server.shareReads();
        store.append("short", "T", 1);
        store.append("long", "T", 20);
        assertThat(client.read(Source.stream("short")).stream()).hasSize(1);
        assertThat(client.read(Source.stream("long")).stream()).hasSize(20);
        client.end(Source.stream("long"));
        append().sendAsync().join();
        client.subscribe(Source.all()).unordered().start(event -> {}).close();

        appendUntilTheCallerReadsItsAnswer();
    }

    @Test
    void theSharedCallForAppendsDoesNotAskACallerForItsToken() {
        FakeServer.cluster(List.of(server), List.of(Set.of(0, 1, 2, 3)));
        Set<Thread> asked = ConcurrentHashMap.newKeySet();
        Supplier<String> token =
                () -> {
                    if (opensTheSharedCall()) {
                        asked.add(Thread.currentThread());
                    }
                    return "t";
                };
        try (RidgelineClient own =
                RidgelineClient.builder().servers(server.address()).token(token).build()) {
            // The loop can be borrowed once it is idle.
            assertThat(own.lineage().partitions()).isNotEmpty();
            await().pollDelay(Duration.ofMillis(100)).until(asked::isEmpty);

            own.append("a").event("T", "1").send();
        }

        assertThat(asked).isNotEmpty().doesNotContain(Thread.currentThread());
    }

    /// A request for the routing is a call of its own, for which any thread may ask.
    private static boolean opensTheSharedCall() {
        return Stream.of(Thread.currentThread().getStackTrace())
                .anyMatch(frame -> frame.toString().contains("AppendPipeline.open("));
    }

    @Test
    void aTimeoutEndsAnAppendToAFrozenNode() {
        appendUntilTheCallerReadsItsAnswer();
        server.hold();

        assertThatThrownBy(() -> append().timeout(Duration.ofMillis(100)).send())
                .isInstanceOf(IndeterminateException.class);
    }

    @Test
    void anInterruptEndsAnAppendToAFrozenNodeAndKeepsTheConnection() {
        appendUntilTheCallerReadsItsAnswer();
        server.hold();
        onceTheAppendHasArrived(Thread.currentThread()::interrupt);

        assertThatThrownBy(() -> append().send()).isInstanceOf(IndeterminateException.class);

        assertThat(Thread.interrupted()).isTrue();
        server.release();
        append().send();
        assertThat(append().connection().interruptions()).isZero();
    }

    @Test
    void closingTheClientEndsAnAppendToAFrozenNode() {
        appendUntilTheCallerReadsItsAnswer();
        server.hold();
        onceTheAppendHasArrived(client::close);

        assertThatThrownBy(() -> append().send()).hasMessageContaining("the client was closed");
    }

    @Test
    void theActionsOfAsynchronousCallsNeverRunOnABlockingCaller() throws InterruptedException {
        CompletableFuture<Void> stop = new CompletableFuture<>();
        Thread blocking =
                Thread.ofPlatform()
                        .start(() -> {
                            while (!stop.isDone()) {
                                append().send();
                            }
                        });
        Set<Thread> threads = ConcurrentHashMap.newKeySet();
        try {
            for (int i = 0; i < 100; i++) {
                await().pollInterval(Duration.ofMillis(1)).until(() -> blocking.equals(lastReader));
                append().sendAsync().thenRun(() -> threads.add(Thread.currentThread())).join();
            }
        } finally {
            stop.complete(null);
            blocking.join();
        }

        assertThat(threads).doesNotContain(blocking);
    }
}
