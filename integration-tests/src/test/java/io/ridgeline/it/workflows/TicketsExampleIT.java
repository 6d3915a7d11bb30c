package io.ridgeline.it.workflows;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.Example;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.h2.jdbcx.JdbcConnectionPool;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/// Runs `examples/tickets` on three nodes, and kills it together with a node. No seat may be sold
/// twice, or stay reserved.
@Tag("slow")
@Processes
class TicketsExampleIT {
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final String ROUTER = "checkout.router";
    private static final String DECISIONS = "checkout.decisions";
    private static final String HANDLERS = "checkout.handlers";
    private static final List<String> GROUPS = List.of(ROUTER, DECISIONS, HANDLERS);
    private static final int HOUR_SECONDS = 3_600;

    private final HttpClient http = HttpClient.newHttpClient();
    private final Random random = TestEnvironment.random(getClass());
    private LocalCluster cluster;
    private RidgelineClient client;
    private Example example;
    private Command.@Nullable Running application;
    private int paymentSeconds = HOUR_SECONDS;
    private volatile int port;

    @BeforeEach
    void startCluster(TestInfo test) throws IOException {
        Path folder =
                TestEnvironment.folder(getClass(), test.getTestMethod().orElseThrow().getName());
        example = new Example("tickets", folder, JdbcConnectionPool.class, NullMarked.class);
        cluster = LocalCluster.of(folder, 3, node -> node.with("ridgeline.partitions", "2"));
        client = RidgelineClient.builder().servers(cluster.addresses()).timeout(PATIENCE).build();
        cluster.start();
    }

    @AfterEach
    void stop() {
        if (application != null) {
            application.close();
        }
        http.shutdownNow();
        client.close();
        cluster.close();
    }

    /// Paused groups hold the bookings at each step until the kill.
    @Test
    void bookingsSurviveAKillAtEachStep() throws IOException {
        startApplication();
        GROUPS.forEach(client.groups()::pause);
        succeeds("PUT", "/customers/ann", "Ann");
        succeeds("PUT", "/customers/bob", "Bob");
        succeeds("PUT", "/shows/gala", "3");
        assertThat(book("paid", "ann")).containsExactly("paid seat 1 held Ann");
        assertThat(book("unpaid", "bob")).containsExactly("unpaid seat 2 held Bob");
        assertThat(book("late", "bob")).containsExactly("late seat 3 held Bob");
        assertThat(send("PUT", "/shows/gala/bookings/more", "ann").statusCode()).isEqualTo(409);

        killAndRestart();
        assertThat(book("paid", "ann")).containsExactly("paid seat 1 held Ann");
        step(ROUTER);
        killAndRestart();
        step(DECISIONS);
        killAndRestart();

        // Each timer fires, but only one of them before the payment.
        pay("paid");
        List.of("paid", "unpaid", "late").forEach(this::fireTimer);
        pay("late");
        killAndRestart();
        step(ROUTER);
        killAndRestart();
        step(DECISIONS);
        killAndRestart();
        step(HANDLERS);
        succeeds("DELETE", "/customers/ann", "");
        paymentSeconds = 1;
        killAndRestart();

        // A kill before the acknowledgement repeats a step, and this repeats them all.
        GROUPS.forEach(group -> client.groups().reset(group, GroupStart.START, false));
        GROUPS.forEach(client.groups()::resume);
        book("more", "bob");
        eventually(() ->
                assertThat(succeeds("GET", "/shows/gala", ""))
                        .containsExactly(
                                "late seat 3 refunded Bob",
                                "more seat 2 released Bob",
                                "paid seat 1 sold -",
                                "unpaid seat 2 released Bob"));
        assertThat(client.read(Source.stream("customer-ann")).linearizable().stream())
                .singleElement()
                .matches(RecordedEvent::isErased);
        assertSettled("gala", Set.of("paid", "late"));
    }

    /// Payments race with timeouts of a second, and the kills meet whatever is under way.
    @Test
    @Tag("long")
    void bookingsSurviveKillsUnderLoad() throws IOException {
        paymentSeconds = 1;
        startApplication();
        Map<String, Set<String>> paidByShow = new ConcurrentHashMap<>();
        AtomicInteger requests = new AtomicInteger();
        CompletableFuture<Void> kills = new CompletableFuture<>();
        List<CompletableFuture<Void>> customers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            Random choices = new Random(random.nextLong());
            customers.add(
                    CompletableFuture.runAsync(
                            () -> {
                                while (!kills.isDone()) {
                                    visit(requests.getAndIncrement(), choices, paidByShow);
                                }
                            },
                            Thread::startVirtualThread));
        }
        try {
            for (int round = TestEnvironment.setting("it.tickets.kills", 20); round > 0; round--) {
                int next = requests.get() + 20 + random.nextInt(100);
                eventually(() -> assertThat(requests.get()).isGreaterThan(next));
                killAndRestart();
            }
        } finally {
            kills.complete(null);
        }
        customers.forEach(CompletableFuture::join);

        assertThat(paidByShow.values()).anyMatch(paid -> !paid.isEmpty());
        for (Map.Entry<String, Set<String>> show : paidByShow.entrySet()) {
            eventually(() ->
                    assertThat(succeeds("GET", "/shows/" + show.getKey(), ""))
                            .noneMatch(line -> line.contains("held")));
        }
        for (Map.Entry<String, Set<String>> show : paidByShow.entrySet()) {
            assertSettled(show.getKey(), show.getValue());
        }
    }

    /// Forty visitors compete for the twenty seats of each show.
    private void visit(int number, Random choices, Map<String, Set<String>> paidByShow) {
        String show = "s" + number / 40;
        Set<String> paid = paidByShow.computeIfAbsent(show, _ -> ConcurrentHashMap.newKeySet());
        String booking = "/shows/" + show + "/bookings/b" + number;
        succeeds("PUT", "/shows/" + show, "20");
        int status = send("PUT", booking, "ann").statusCode();
        assertThat(status).isIn(200, 409);
        if (status == 200 && choices.nextBoolean()) {
            succeeds("PUT", booking + "/payment", "");
            paid.add("b" + number);
        }
    }

    /// Checks the log: a seat has one booking at a time, each booking is sold or released once, and
    /// each payment has bought a seat or is refunded once.
    private void assertSettled(String show, Set<String> paid) throws IOException {
        GROUPS.forEach(group -> client.group(group).await(Position.START, PATIENCE));
        Map<String, Integer> held = new HashMap<>();
        Set<Integer> taken = new HashSet<>();
        List<String> served = new ArrayList<>();
        ObjectMapper json = new ObjectMapper();
        for (RecordedEvent event : read("show-" + show)) {
            JsonNode data = json.readTree(event.dataText());
            String booking = data.at("/booking/id").asText();
            if (event.type().equals("SeatHeld")) {
                int seat = data.get("seat").asInt();
                assertThat(taken.add(seat)).as("seat %d is free for %s", seat, booking).isTrue();
                assertThat(held.put(booking, seat)).isNull();
            } else if (!event.type().equals("ShowOpened")) {
                assertThat(held).as("held before %s", event).containsKey(booking);
                Integer seat = held.remove(booking);
                if (event.type().equals("SeatSold")) {
                    served.add(booking);
                } else {
                    taken.remove(seat);
                }
            }
        }
        for (String booking : paid) {
            read("payment-" + show + "." + booking).stream()
                    .filter(event -> event.type().equals("PaymentRefunded"))
                    .forEach(_ -> served.add(booking));
        }
        assertThat(held).as("reserved seats").isEmpty();
        assertThat(served).containsExactlyInAnyOrderElementsOf(paid);
        assertThat(client.timers().list().stream()).isEmpty();
        assertThat(client.groups().list()).map(GroupStatus::parkedStreams).allMatch(it -> it == 0);
    }

    private List<RecordedEvent> read(String stream) {
        return client.read(Source.stream(stream)).linearizable().stream().toList();
    }

    private void step(String group) {
        client.groups().resume(group);
        eventually(() -> client.group(group).await(Position.START, PATIENCE));
        client.groups().pause(group);
    }

    private void fireTimer(String booking) {
        assertThat(client.timers().pending("checkout/events/gala." + booking))
                .singleElement()
                .matches(client.timers()::fire);
    }

    private void killAndRestart() {
        int node = 1 + random.nextInt(3);
        if (application != null) {
            application.close();
        }
        cluster.kill(node);
        cluster.launch(node);
        startApplication();
        cluster.awaitReady(node);
    }

    private void startApplication() {
        Command.Running started =
                example.command(
                                "com.example.tickets.Main",
                                cluster.addresses(),
                                "0",
                                Integer.toString(paymentSeconds))
                        .start();
        application = started;
        started.awaitOutput("listening on port ");
        eventually(() -> assertThat(started.out()).containsPattern("port \\d+\n"));
        port = Integer.parseInt(started.out().replaceAll("(?s).*listening on port (\\d+).*", "$1"));
    }

    private List<String> book(String booking, String customer) {
        return succeeds("PUT", "/shows/gala/bookings/" + booking, customer);
    }

    private void pay(String booking) {
        succeeds("PUT", "/shows/gala/bookings/" + booking + "/payment", "");
    }

    private List<String> succeeds(String method, String path, String body) {
        HttpResponse<String> response = send(method, path, body);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body().lines().toList();
    }

    /// Repeats a request until the application has an answer.
    private HttpResponse<String> send(String method, String path, String body) {
        return Awaitility.await()
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInSameThread()
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(
                        () ->
                                http.send(
                                        HttpRequest.newBuilder(
                                                        URI.create(
                                                                "http://127.0.0.1:" + port + path))
                                                .method(
                                                        method,
                                                        HttpRequest.BodyPublishers.ofString(body))
                                                .timeout(PATIENCE)
                                                .build(),
                                        HttpResponse.BodyHandlers.ofString()),
                        response -> response.statusCode() != 503);
    }

    private void eventually(ThrowingRunnable test) {
        cluster.eventually(PATIENCE, test);
    }
}
