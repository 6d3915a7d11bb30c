package io.ridgeline.client;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Exceptions in callbacks of the application are thrown to the caller that waits for the result,
/// and the client continues to work.
@Timeout(60)
class CallbackTest {
    private final IllegalStateException bug = new IllegalStateException("a user's bug");
    private final InMemoryEventStore store = new InMemoryEventStore();
    private final FakeServer server = new FakeServer(store, "n1");
    private final RidgelineClient client = RidgelineClient.connect(server.address());

    @AfterEach
    void stop() {
        client.append("after").event("T", "the client still works").send();
        client.close();
        server.close();
    }

    private EventHandler throwing(String where) {
        return new EventHandler() {
            private void at(String here) {
                if (here.equals(where)) {
                    throw bug;
                }
            }

            @Override
            public void onEvent(RecordedEvent event) {
                at("event");
            }

            @Override
            public void onEvents(List<RecordedEvent> events) {
                at("events");
                events.forEach(this::onEvent);
            }

            @Override
            public void onCheckpoint(Position position) {
                at("checkpoint");
            }

            @Override
            public void onCaughtUp(Position position) {
                at("caught up");
            }
        };
    }

    @ParameterizedTest
    @org.junit.jupiter.params.provider.ValueSource(
            strings = {"event", "events", "checkpoint", "caught up"})
    void anExceptionInAHandlerEndsOnlyItsSubscription(String where) {
        store.append("a", "T", 5);
        SubscriptionBuilder builder = client.subscribe(Source.all()).unordered();
        if (where.equals("checkpoint")) {
            builder.type("none");
        }
        try (Subscription subscription = builder.start(throwing(where))) {
            assertThatThrownBy(() -> subscription.done().get(30, TimeUnit.SECONDS)).hasCause(bug);
        }
    }

    @Test
    void anExceptionInAnExecutorFailsTheStart() {
        RejectedExecutionException full = new RejectedExecutionException("full");
        assertThatThrownBy(() ->
                        client.subscribe(Source.all())
                                .unordered()
                                .executor(task -> {
                                    throw full;
                                })
                                .start(event -> {}))
                .isSameAs(full);
    }

    static Stream<Appender.Recovery> recoveries() {
        return Stream.of(
                (append, failure) -> {
                    throw new IllegalStateException("a user's bug");
                },
                (append, failure) -> {
                    throw new AssertionError("a user's error");
                },
                (append, failure) -> CompletableFuture.completedFuture(null),
                (append, failure) -> CompletableFuture.completedFuture(Arrays.asList(append, null)),
                (append, failure) ->
                        CompletableFuture.failedFuture(new IllegalStateException("a user's bug")),
                (append, failure) ->
                        CompletableFuture.completedFuture(
                                List.of(new Append(append.connection(), "without events"))));
    }

    @ParameterizedTest
    @MethodSource("recoveries")
    void anExceptionInARecoveryFailsTheAppender(Appender.Recovery recovery) {
        Appender appender = client.appender(10, recovery);
        store.append("a", "T", 1);
        CompletableFuture<?> failed =
                appender.track(client.append("a").expect(Expect.noStream()).event("T", "1"));
        assertThatThrownBy(() -> failed.get(30, TimeUnit.SECONDS))
                .hasCauseInstanceOf(RidgelineException.class);
        assertThatThrownBy(appender::flush).isInstanceOf(RidgelineException.class);
    }

    @Test
    void anExceptionInADependentStageFailsOnlyThatStage() {
        CompletableFuture<?> appended =
                client.append("a")
                        .event("T", "1")
                        .sendAsync()
                        .thenRun(() -> {
                            throw bug;
                        });
        assertThatThrownBy(() -> appended.get(30, TimeUnit.SECONDS)).hasCause(bug);
        CompletableFuture<Optional<RecordedEvent>> found =
                ClusterCalls.of(client)
                        .getAsync(UUID.randomUUID(), "")
                        .thenApply(event -> {
                            throw bug;
                        });
        assertThatThrownBy(() -> found.get(30, TimeUnit.SECONDS)).hasCause(bug);
    }
}
