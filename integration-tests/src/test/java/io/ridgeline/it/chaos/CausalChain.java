package io.ridgeline.it.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.client.Append;
import io.ridgeline.client.IndeterminateException;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RefusedException;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;

/// Clients that take turns to append, each after the event of the one before, and two ordered
/// subscribers. Both subscribers and a replay must get all events of the cluster in one order, in
/// which the chain is intact.
final class CausalChain implements AutoCloseable {
    private static final String PREFIX = "link-";
    private static final int STREAMS = 23;
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private final List<RidgelineClient> clients;
    private final List<Subscriber> subscribers;
    private final List<UUID> links = new CopyOnWriteArrayList<>();
    private final CompletableFuture<?> writer;
    private volatile boolean ending;

    private record Subscriber(Subscription subscription, List<UUID> events) {
        static Subscriber of(RidgelineClient client) {
            List<UUID> events = Collections.synchronizedList(new ArrayList<>());
            return new Subscriber(
                    client.subscribe(Source.all()).ordered().start(event -> events.add(event.id())),
                    events);
        }
    }

    /// @param servers the addresses of at least two nodes
    CausalChain(List<String> servers) {
        clients =
                servers.stream()
                        .map(server ->
                                RidgelineClient.builder()
                                        .servers(server)
                                        .timeout(Duration.ofSeconds(6))
                                        .readTimeout(PATIENCE)
                                        .build())
                        .toList();
        subscribers = List.of(Subscriber.of(clients.getFirst()), Subscriber.of(clients.getLast()));
        writer = CompletableFuture.runAsync(this::write, Thread.ofPlatform()::start);
    }

    private void write() {
        long cause = 0;
        while (!ending) {
            Append link =
                    clients.get(links.size() % clients.size())
                            .append(PREFIX + links.size() % STREAMS)
                            .after(cause)
                            .event("Linked", "{}");
            try {
                cause = sendUntilAcknowledged(link);
            } catch (InterruptedException e) {
                throw new IllegalStateException(e);
            }
            links.addAll(link.eventIds());
        }
    }

    private static long sendUntilAcknowledged(Append link) throws InterruptedException {
        while (true) {
            TimeUnit.MILLISECONDS.sleep(10);
            try {
                return link.send().lastOrdinal();
            } catch (RefusedException | IndeterminateException _) {
                // The repeat has the same id.
            }
        }
    }

    /// Stops the writer, once the faults have ended.
    void finish() {
        ending = true;
        writer.orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS).join();
    }

    /// Compares the orders, once no client writes any more.
    void check() {
        List<RecordedEvent> replay;
        try (Stream<RecordedEvent> events =
                clients.get(1).read(Source.all()).ordered().linearizable().stream()) {
            replay = events.toList();
        }
        assertThat(replay.stream().map(RecordedEvent::ordinal).toList())
                .isSorted()
                .doesNotHaveDuplicates();
        assertThat(
                        replay.stream()
                                .filter(event -> event.stream().startsWith(PREFIX))
                                .map(RecordedEvent::id)
                                .toList())
                .isNotEmpty()
                .isEqualTo(links);
        for (Subscriber each : subscribers) {
            Awaitility.await("an ordered subscriber with all events")
                    .atMost(PATIENCE)
                    .until(() ->
                            each.subscription().done().isDone()
                                    || each.events().size() >= replay.size());
            assertThat(each.subscription().done()).isNotDone();
            assertThat(List.copyOf(each.events()))
                    .isEqualTo(replay.stream().map(RecordedEvent::id).toList());
        }
        System.out.printf(
                "chaos: a chain of %d causes among %d events in one order%n",
                links.size(), replay.size());
    }

    @Override
    public void close() {
        ending = true;
        subscribers.forEach(each -> each.subscription().close());
        clients.forEach(RidgelineClient::close);
    }
}
