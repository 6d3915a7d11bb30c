package io.ridgeline.it.groups;

import static io.ridgeline.it.groups.GroupTesting.PATIENCE;
import static io.ridgeline.it.groups.GroupTesting.QUIET;
import static io.ridgeline.it.groups.GroupTesting.assertFails;
import static io.ridgeline.it.groups.GroupTesting.name;
import static io.ridgeline.it.groups.GroupTesting.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.restassured.response.Response;
import io.ridgeline.client.Erase;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupHandler;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.GroupStart;
import io.ridgeline.client.GroupStatus;
import io.ridgeline.client.Groups;
import io.ridgeline.client.ParkedSelection;
import io.ridgeline.client.ParkedStream;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Consumer groups whose handlers fail. Each test has streams and groups of its own.
@Tag("ci")
class GroupFailuresIT {
    private static final Node node =
            Node.on(TestEnvironment.folder(GroupFailuresIT.class, "node").resolve("data"))
                    .with("ridgeline.partitions", "4")
                    .with("ridgeline.groups.history", "1s")
                    .start();
    private static final RidgelineClient client =
            RidgelineClient.connect("127.0.0.1:" + node.port());

    private final List<String> seen = new CopyOnWriteArrayList<>();

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    private static Position append(String stream) {
        return client.append(stream).event("Happened", "{}").send().position();
    }

    private static void awaitAll(String group) {
        client.group(group).await(Position.START, PATIENCE);
    }

    private GroupMember failOn(String failing, Group group) {
        return group.shared()
                .listener(QUIET)
                .start((event, delivery) -> {
                    seen.add(name(event) + (delivery.isReplay() ? " again" : ""));
                    if (event.stream().equals(failing)) {
                        throw new IOException("no way");
                    }
                });
    }

    @Test
    void aFailingEventParksOnlyItsStreamUntilItIsRetriedOrSkipped() {
        Set<String> failing = ConcurrentHashMap.newKeySet();
        failing.addAll(List.of("park-a@1", "park-b@0"));
        try (GroupMember _ =
                client.group("parking")
                        .streamPrefix("park-")
                        .shared()
                        .attempts(3)
                        .backoff(Duration.ofMillis(1))
                        .listener(QUIET)
                        .start(event -> {
                            if (failing.contains(name(event))) {
                                throw new IOException("no way for " + name(event));
                            }
                            seen.add(name(event));
                        })) {
            Position early = append("park-a");
            append("park-a");
            append("park-b");
            append("park-b");
            Position blocked = append("park-a");
            client.group("parking").await(append("park-c"), PATIENCE);
            until(() -> client.groups().status("parking").parkedStreams() == 2);
            client.group("parking").await(early, PATIENCE);

            assertThat(seen).containsExactlyInAnyOrder("park-a@0", "park-c@0");
            assertFails(
                    ErrorCode.GROUP_BLOCKED,
                    "parked stream park-a at version 1",
                    () -> client.group("parking").await(blocked, PATIENCE));
            Groups.ParkedPage page = client.groups().parked("parking", "", 1);
            assertThat(page.streams())
                    .singleElement()
                    .hasToString("park-a at version 1: java.io.IOException: no way for park-a@1")
                    .extracting(ParkedStream::attempts)
                    .isEqualTo(3);
            Groups.ParkedPage last = client.groups().parked("parking", page.nextPageToken(), 1);
            assertThat(last.nextPageToken()).isEmpty();

            failing.remove("park-a@1");
            client.groups().retry("parking", ParkedSelection.stream("park-a", ""));
            assertThat(client.groups().skip("parking", ParkedSelection.ALL, true))
                    .extracting(ParkedStream::stream)
                    .containsExactly("park-b");
            client.groups().skip("parking", ParkedSelection.of(last.streams()), false);
            assertFails(
                    ErrorCode.NOT_FOUND,
                    "park-b is not parked",
                    () ->
                            client.groups()
                                    .skip("parking", ParkedSelection.of(last.streams()), false));
            awaitAll("parking");

            assertThat(seen)
                    .containsExactlyInAnyOrder(
                            "park-a@0", "park-c@0", "park-a@1", "park-a@2", "park-b@1")
                    .containsSubsequence("park-a@1", "park-a@2");
            until(() -> client.groups().status("parking").retryingStreams() == 0);
        }
    }

    @Test
    void aRequeuedBatchComesAgainWholeAndUsesUpNoAttempts() {
        List.of("requeue-a", "requeue-a", "requeue-a").forEach(GroupFailuresIT::append);
        List<Integer> attempts = new CopyOnWriteArrayList<>();
        try (GroupMember _ =
                client.group("requeue")
                        .streamPrefix("requeue-")
                        .attempts(1)
                        .startBatches((events, delivery) -> {
                            attempts.add(delivery.attempt());
                            if (attempts.size() <= 5) {
                                throw new GroupHandler.RequeueException();
                            }
                            seen.add(events.stream().map(GroupTesting::name).toList().toString());
                        })) {
            awaitAll("requeue");
        }

        assertThat(seen).containsExactly("[requeue-a@0, requeue-a@1, requeue-a@2]");
        assertThat(attempts).hasSize(6).containsOnly(1);
    }

    @Test
    void anExclusiveGroupStopsAtTheEventThatFailsInABatch() {
        AtomicBoolean isBroken = new AtomicBoolean(true);
        List.of("stop-a", "stop-b", "stop-c", "stop-b").forEach(GroupFailuresIT::append);
        try (GroupMember _ =
                client.group("stopping")
                        .streamPrefix("stop-")
                        .attempts(1)
                        .listener(QUIET)
                        .startBatches((events, _) -> {
                            List<String> names = events.stream().map(GroupTesting::name).toList();
                            if (isBroken.get() && names.contains("stop-b@0")) {
                                throw new AssertionError("broken");
                            }
                            seen.addAll(names);
                        })) {
            until(() -> client.groups().status("stopping").state() == GroupStatus.State.STOPPED);
            assertThat(seen).containsExactly("stop-a@0");
            assertFails(
                    ErrorCode.GROUP_BLOCKED,
                    "has stopped",
                    () -> client.group("stopping").await(append("stop-d"), PATIENCE));

            isBroken.set(false);
            client.groups().retry("stopping", ParkedSelection.ALL);
            awaitAll("stopping");
            assertThat(seen)
                    .containsExactly("stop-a@0", "stop-b@0", "stop-c@0", "stop-b@1", "stop-d@0");
        }
    }

    @Test
    void aParkedStreamCountsInTheLagAndSpoilsNoReplayOfOthers() {
        Stream.of("again-bad", "again-bad", "again-good").forEach(GroupFailuresIT::append);
        try (GroupMember _ =
                failOn("again-bad", client.group("again").streamPrefix("again-").attempts(1))) {
            until(() ->
                    seen.size() == 2
                            && client.groups().status("again").parkedStreams() == 1
                            && client.groups()
                                    .status("again")
                                    .lagEvents()
                                    .equals(OptionalLong.of(2)));
        }
        seen.clear();
        client.groups().reset("again", GroupStart.START, false);
        try (GroupMember _ = failOn("", client.group("again").streamPrefix("again-"))) {
            awaitAll("again");
        }
        assertThat(seen)
                .containsExactlyInAnyOrder("again-bad@0", "again-bad@1", "again-good@0 again");
    }

    @Test
    void waitingSeesEveryStreamOfATransaction() {
        // With five keys, at least two share a partition.
        List<String> streams = IntStream.range(0, 5).mapToObj(i -> "across-" + i).toList();
        String events =
                streams.stream()
                        .map(stream -> "{'stream':'" + stream + "','type':'T'}")
                        .collect(Collectors.joining(","));
        Position write =
                Position.parse(
                        new Http(node.managementPort())
                                .append("/transactions", "{'events':[" + events + "]}")
                                .get("position")
                                .asText());
        for (String stream : streams) {
            try (GroupMember _ =
                    failOn(stream, client.group(stream).streamPrefix("across-").attempts(1))) {
                assertFails(
                        ErrorCode.GROUP_BLOCKED,
                        stream,
                        () -> client.group(stream).await(write, PATIENCE));
            }
        }
    }

    @Test
    void aStreamThatIsRetriedDelaysOnlyItsOwnWritersAndEndsWithAnErasure() {
        try (GroupMember _ =
                failOn(
                        "retry-bad",
                        client.group("retrying").streamPrefix("retry-").attempts(1_000))) {
            Position failing = append("retry-bad");
            client.group("retrying").await(append("retry-good"), PATIENCE);
            client.group("retrying").await(append("unselected"), PATIENCE);
            assertThat(seen).contains("retry-good@0");
            assertFails(
                    ErrorCode.TIMEOUT,
                    "the write is stored",
                    () -> client.group("retrying").await(failing, Duration.ofMillis(200)));

            client.erasures().erase(Erase.stream("retry-bad"));
            client.group("retrying").await(failing, PATIENCE);
        }
    }

    @Test
    void anHttpMemberThatTimesOutGetsFewerEventsUntilOneIsParked() {
        Http http = new Http(node.managementPort());
        http.append("/streams/slow-http", "{'type':'T'}\n".repeat(50));
        client.group("slow-http").streamPrefix("slow-http").attempts(2).create();
        List<String> batches = new ArrayList<>();
        while (batches.size() < 4) {
            until(() -> client.groups().status("slow-http").members().isEmpty());
            String member =
                    Http.json(
                                    http.with("{'timeoutSeconds':2}")
                                            .post("/groups/slow-http/members"),
                                    201)
                            .get("member")
                            .asText();
            Response fetched = http.given().post("/groups/slow-http/members/" + member + "/fetch");
            // On a busy machine, a member can time out before its fetch, which costs no attempt.
            if (fetched.statusCode() != 409) {
                JsonNode batch = Http.json(fetched, 200);
                batches.add(batch.get("events").size() + " in attempt " + batch.get("attempt"));
            }
        }
        assertThat(batches)
                .containsExactly(
                        "50 in attempt 1", "10 in attempt 1", "1 in attempt 1", "1 in attempt 2");
        until(() -> client.groups().status("slow-http").parkedStreams() == 1);
    }
}
