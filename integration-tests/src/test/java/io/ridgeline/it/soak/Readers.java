package io.ridgeline.it.soak;

import static io.ridgeline.it.soak.Activities.persistently;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.kurrent.dbclient.ReadStreamOptions;
import io.kurrent.dbclient.ResolvedEvent;
import io.ridgeline.client.Delivery;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.soak.Received.Guarantee;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/// Follows the [Ledger] in every way that an application can. Members and connections come and go,
/// often without saying goodbye, since that is how a server leaks.
final class Readers implements AutoCloseable {
    private static final String JOBS = "jobs";
    private static final int MEMBERS = 2;
    private static final int PARKED_ONE_IN = 200;

    private final Endpoints endpoints;
    private final Activities activities;
    private final RidgelineClient client;
    private final KurrentDbConnection kurrentDb;
    private final HttpClient http;
    private final List<Received> all = new ArrayList<>();
    private final List<Deque<RidgelineClient>> groups = new ArrayList<>();
    private final Set<UUID> parked = ConcurrentHashMap.newKeySet();
    private String lastEventId = "";

    /// Starts the readers that the previous release can serve.
    Readers(Endpoints endpoints, Activities activities) {
        this.endpoints = endpoints;
        this.activities = activities;
        client = endpoints.connect();
        http = endpoints.newHttpClient();
        kurrentDb = new KurrentDbConnection(endpoints);

        Received subscribed = add("the subscription", Guarantee.ONCE_IN_ORDER);
        watch(
                "the subscription",
                client.subscribe(Source.all())
                        .ordered()
                        .streamPrefix(Ledger.PREFIX)
                        .start(subscribed::add)
                        .done());

        Received shared = add("the shared group", Guarantee.AT_LEAST_ONCE_IN_ORDER);
        startMembers("shared", group -> group.shared().start(event -> shared.add(event)));

        Received sent = add("the server-sent events", Guarantee.ONCE_IN_ORDER);
        activities.repeat("server-sent events", Duration.ofMillis(200), _ -> followOverHttp(sent));
    }

    /// Starts the readers that need the finished upgrade. They begin with the first event, too.
    void startNewKinds() throws Exception {
        persistently(() -> queue(client.group(JOBS).streamPrefix(Ledger.PREFIX)).create());
        Received jobs = add("the work queue", Guarantee.AT_LEAST_ONCE);
        startMembers(
                JOBS,
                group ->
                        queue(group)
                                .concurrency(4)
                                .start((event, delivery) -> work(event, delivery, jobs)));
        activities.repeat(
                "retry of parked events",
                Duration.ofSeconds(20),
                _ -> persistently(() -> client.groups().retryAndCount(JOBS, ParkedSelection.ALL)));

        PersistentConsumer consumer =
                new PersistentConsumer(
                        endpoints, add("the persistent subscription", Guarantee.AT_LEAST_ONCE));
        kurrentDb.call(PersistentConsumer::create);
        activities.repeat("persistent subscription", Duration.ofSeconds(1), _ -> consumer.visit());

        Received linked = add("the category", Guarantee.ONCE_IN_ORDER);
        activities.repeat("read of the category", Duration.ofSeconds(1), _ -> readLinks(linked));
    }

    private static Group queue(Group group) {
        return group.byEvent().attempts(1);
    }

    private Received add(String reader, Guarantee guarantee) {
        Received received = new Received(reader, guarantee, activities);
        all.add(received);
        return received;
    }

    private void watch(String reader, CompletableFuture<Void> done) {
        var _ =
                done.exceptionally(failure -> {
                    // Closing a client cancels its calls.
                    if (!(failure instanceof RidgelineException e
                            && e.code() == ErrorCode.CANCELLED)) {
                        activities.fail(reader, failure);
                    }
                    return null;
                });
    }

    /// Lets a new member join now and then, and closes the connection of the oldest one.
    private void startMembers(String name, Function<Group, GroupMember> start) {
        Deque<RidgelineClient> members = new ConcurrentLinkedDeque<>();
        groups.add(members);
        activities.repeat(
                "new member of " + name,
                Duration.ofSeconds(15),
                _ -> {
                    RidgelineClient next = endpoints.connect();
                    members.add(next);
                    Group group =
                            next.group(name)
                                    .streamPrefix(Ledger.PREFIX)
                                    .listener(new GroupMember.Listener() {});
                    watch("a member of " + name, persistently(() -> start.apply(group)).done());
                    if (members.size() > MEMBERS) {
                        members.remove().close();
                    }
                });
    }

    /// Fails at the first delivery of some events, which parks them.
    private void work(RecordedEvent event, Delivery delivery, Received jobs) {
        if (event.id().hashCode() % PARKED_ONE_IN == 0 && parked.add(event.id())) {
            throw new IllegalStateException("not yet: " + delivery);
        }
        jobs.add(event);
    }

    /// Reads for some seconds at a random node, from the last id on, as an `EventSource` does.
    private void followOverHttp(Received received) throws InterruptedException {
        HttpRequest.Builder request =
                endpoints
                        .http("/v1/events?prefix=" + Ledger.PREFIX)
                        .header("Accept", "text/event-stream");
        if (!lastEventId.isEmpty()) {
            request.header("Last-Event-ID", lastEventId);
        }
        try (Stream<String> lines = http.send(request.build(), BodyHandlers.ofLines()).body()) {
            CompletableFuture.delayedExecutor(10, TimeUnit.SECONDS).execute(lines::close);
            receive(lines.iterator(), received);
        } catch (IOException | UncheckedIOException _) {
            // The time is over, or the node has failed.
        }
    }

    private void receive(Iterator<String> lines, Received received) {
        String id = lastEventId;
        String name = "";
        String data = "";
        while (lines.hasNext()) {
            String line = lines.next();
            String value = line.substring(line.indexOf(':') + 1).strip();
            if (line.startsWith("id:")) {
                id = value;
            } else if (line.startsWith("event:")) {
                name = value;
            } else if (line.startsWith("data:")) {
                data = value;
            } else if (line.isEmpty()) {
                if (name.isEmpty() && !data.isEmpty()) {
                    JsonNode event = Outcome.parse(data);
                    received.add(
                            event.get("stream").asText(),
                            event.get("version").asLong(),
                            UUID.fromString(event.get("id").asText()),
                            event.get("data").toString());
                }
                lastEventId = id;
                name = "";
                data = "";
            }
        }
    }

    /// Continues at the revision that follows from the number of links so far.
    private void readLinks(Received received) throws Exception {
        ReadStreamOptions options =
                ReadStreamOptions.get()
                        .fromRevision(received.count())
                        .resolveLinkTos()
                        .maxCount(2_000);
        for (ResolvedEvent resolved :
                kurrentDb
                        .call(connection ->
                                connection.readStream("$ce-" + Ledger.CATEGORY, options))
                        .getEvents()) {
            assertThat(resolved.getLink().getRevision()).isEqualTo(received.count());
            received.add(resolved);
        }
    }

    /// Waits until each reader has the events of a ledger that no longer grows.
    void requireAll(Ledger ledger) throws InterruptedException {
        long end = System.nanoTime() + Activities.PATIENCE.toNanos();
        for (Received received : all) {
            while (received.count() < ledger.size() && System.nanoTime() - end < 0) {
                activities.requireNoFailure();
                TimeUnit.MILLISECONDS.sleep(200);
            }
            received.requireAll(ledger);
        }
    }

    @Override
    public void close() {
        groups.forEach(members -> members.forEach(RidgelineClient::close));
        http.shutdownNow();
        kurrentDb.close();
        client.close();
    }
}
