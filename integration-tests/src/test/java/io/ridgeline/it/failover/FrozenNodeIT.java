package io.ridgeline.it.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.admin.Admin;
import io.ridgeline.client.Position;
import io.ridgeline.client.Query;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.SchemaDefinition;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Every kind of call succeeds while a node is frozen, from a new client and from one that has been
/// using that node. The clients would wait for an hour, so no timeout comes to their aid.
@Tag("slow")
@Processes
class FrozenNodeIT {
    private static final Duration NEVER = Duration.ofHours(1);
    private static final String SEEN = "seen";

    private static LocalCluster cluster;
    private static UUID seenId;

    @BeforeAll
    static void start() {
        cluster =
                LocalCluster.of(
                                TestEnvironment.folder(FrozenNodeIT.class, "cluster"),
                                3,
                                launcher ->
                                        launcher.withoutHandBack()
                                                .with("ridgeline.partitions", "4"))
                        .start();
        try (RidgelineClient client = client(cluster.addresses())) {
            client.append(SEEN).event("Happened", "{}").send();
            seenId = client.read(Source.stream(SEEN)).stream().toList().getFirst().id();
        }
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    private static RidgelineClient client(String servers) {
        return RidgelineClient.builder().servers(servers).timeout(NEVER).readTimeout(NEVER).build();
    }

    /// {@return the kinds of calls by name} Each gets a client and a stream of its own.
    private static Map<String, BiConsumer<RidgelineClient, String>> calls() {
        Map<String, BiConsumer<RidgelineClient, String>> calls = new LinkedHashMap<>();
        calls.put("append", (client, own) -> client.append(own).event("Happened", "{}").send());
        calls.put(
                "append with a call of its own",
                (client, own) -> {
                    String large = "\"" + "x".repeat(600_000) + "\"";
                    client.append(own).event("Happened", large).event("Happened", large).send();
                });
        calls.put(
                "append across keys",
                (client, own) ->
                        client.appendAcross(
                                        client.append(own).event("Happened", "{}"),
                                        client.append(own + "-too").event("Happened", "{}"))
                                .send());
        calls.put(
                "read of a stream",
                (client, _) -> assertThat(client.read(Source.stream(SEEN)).stream()).hasSize(1));
        calls.put(
                "read with a call of its own",
                (client, _) -> assertThat(client.read(Source.all()).first()).isPresent());
        calls.put(
                "query",
                (client, _) -> assertThat(client.key(SEEN).read(Query.all()).events()).hasSize(1));
        calls.put("event by id", (client, _) -> assertThat(client.get(seenId)).isPresent());
        calls.put(
                "end",
                (client, _) -> assertThat(client.end(Source.all())).isNotEqualTo(Position.START));
        calls.put("streams", (client, _) -> client.streams(SEEN, "", 1));
        calls.put(
                "schemas",
                (client, own) -> client.schemas().register(own, SchemaDefinition.avro("\"int\"")));
        calls.put("status", (client, _) -> Admin.of(client).status());
        calls.put(
                "monitoring",
                (client, _) ->
                        assertThat(Admin.of(client).monitoring().nodes().byNode()).isNotEmpty());
        calls.put("command", (client, _) -> assertThat(Admin.of(client).finishUpgrade()).isEmpty());
        calls.put("verification", (client, _) -> Admin.of(client).verify(0, true));
        return calls;
    }

    @Test
    void callsSucceedWhileTheCoordinatorIsFrozen() {
        cluster.logOnFailure(() -> freeze(cluster.coordinatorOf(0)));
    }

    @Test
    @Tag("long")
    void callsSucceedWhileEachNodeInTurnIsFrozen() {
        cluster.logOnFailure(() -> cluster.numbers().forEach(FrozenNodeIT::freeze));
    }

    private static void freeze(int frozen) {
        awaitHealth();
        String others =
                cluster.numbers().stream()
                        .filter(each -> each != frozen)
                        .map(FrozenNodeIT::address)
                        .collect(Collectors.joining(","));
        String frozenFirst = address(frozen) + "," + others;
        String run = UUID.randomUUID().toString();
        Map<String, RidgelineClient> clients = new LinkedHashMap<>();
        clients.put("warm", client(frozenFirst));
        clients.put("new", client(frozenFirst));
        clients.put("new, with the other nodes only", client(others));
        List<Subscription> subscriptions = new ArrayList<>();
        try {
            calls().forEach((name, call) -> call.accept(clients.get("warm"), unique()));
            Map<String, CompletableFuture<?>> results = new LinkedHashMap<>();
            BiConsumer<String, RidgelineClient> subscribe =
                    (name, client) -> {
                        CompletableFuture<Object> received = new CompletableFuture<>();
                        subscriptions.add(
                                client.subscribe(Source.stream(run)).start(received::complete));
                        results.put(name, received);
                    };
            subscribe.accept("open subscription", clients.get("warm"));

            cluster.pause(frozen);
            try {
                clients.forEach((kind, client) -> {
                    subscribe.accept(kind + ": subscription", client);
                    calls().forEach((name, call) ->
                            results.put(
                                    kind + ": " + name,
                                    CompletableFuture.runAsync(
                                            () -> call.accept(client, unique()),
                                            Thread::startVirtualThread)));
                });
                results.put(
                        "the subscribed event",
                        clients.get("new").append(run).event("Happened", "{}").sendAsync());
                CompletableFuture.allOf(results.values().toArray(CompletableFuture[]::new))
                        .exceptionally(_ -> null)
                        .completeOnTimeout(null, 40, TimeUnit.SECONDS)
                        .join();
                Map<String, String> problems = new LinkedHashMap<>();
                results.forEach((name, result) -> {
                    if (!result.isDone()) {
                        problems.put(name, "still waits");
                    } else if (result.isCompletedExceptionally()) {
                        problems.put(name, result.exceptionNow().toString());
                    }
                });
                assertThat(problems).as("with n%d frozen", frozen).isEmpty();
            } finally {
                cluster.resume(frozen);
            }
        } finally {
            subscriptions.forEach(Subscription::close);
            clients.values().forEach(RidgelineClient::close);
        }
    }

    private static String unique() {
        return "T" + UUID.randomUUID();
    }

    private static String address(int number) {
        return "127.0.0.1:" + cluster.node(number).port();
    }

    private static void awaitHealth() {
        Awaitility.await("all nodes to hear each other")
                .atMost(Duration.ofMinutes(1))
                .until(() ->
                        cluster.numbers().stream()
                                .flatMap(number -> cluster.status(number).getMembersList().stream())
                                .allMatch(member -> member.getState().equals("alive")));
    }
}
