package io.ridgeline.it.groups;

import static io.ridgeline.it.groups.GroupTesting.PATIENCE;
import static io.ridgeline.it.groups.GroupTesting.until;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.ridgeline.admin.Admin;
import io.ridgeline.client.Erase;
import io.ridgeline.client.Group;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.Position;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.Http;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/// No holder of events passes one on after its removal. A member has got the first of three events
/// when the second is removed. `EventScanTest` does the same for the pages of a merge.
class RemovalsIT {
    enum Removal {
        FORCED_TRIM,
        FORCED_TOMBSTONE,
        SKIP,
        ERASURE
    }

    enum Holder {
        QUEUE_OF_AN_EXCLUSIVE_GROUP,
        QUEUE_OF_A_SHARED_GROUP,
        QUEUE_OF_A_GROUP_BY_EVENT,
        BATCH_OF_AN_HTTP_MEMBER
    }

    private static final Node node =
            Node.on(TestEnvironment.folder(RemovalsIT.class, "node").resolve("data"))
                    .with("ridgeline.partitions", "2")
                    .start();
    private static final RidgelineClient client =
            RidgelineClient.connect("127.0.0.1:" + node.port());

    /// The name of the group, and the prefix of its streams.
    private final String name = "held" + UUID.randomUUID();

    private final List<String> seen = new CopyOnWriteArrayList<>();

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    static Stream<Arguments> cases() {
        return Stream.of(Holder.values())
                .flatMap(holder ->
                        Stream.of(Removal.values()).map(removal -> Arguments.of(holder, removal)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void aRemovedEventIsNotDelivered(Holder holder, Removal removal) {
        Stream.of("-first", "-removed", "-last")
                .forEach(suffix -> client.append(name + suffix).event("Happened", "{}").send());
        Group group = client.group(name).streamPrefix(name).batchEvents(1);

        switch (holder) {
            case QUEUE_OF_AN_EXCLUSIVE_GROUP -> consume(group, removal);
            case QUEUE_OF_A_SHARED_GROUP -> consume(group.shared().concurrency(1), removal);
            case QUEUE_OF_A_GROUP_BY_EVENT -> consume(group.byEvent().concurrency(1), removal);
            case BATCH_OF_AN_HTTP_MEMBER -> consumeOverHttp(group, removal);
        }

        assertThat(seen).containsExactly(name + "-first", name + "-last");
    }

    private void consume(Group group, Removal removal) {
        CompletableFuture<Boolean> removed = new CompletableFuture<>();
        try (GroupMember _ =
                group.start(event -> {
                    seen.add(event.stream());
                    removed.join();
                })) {
            try {
                until(() -> !seen.isEmpty());
                remove(removal, 3);
            } finally {
                removed.complete(true);
            }
            client.group(name).await(Position.START, PATIENCE);
        }
    }

    /// After an acknowledgement, the front holds the next batch until it is fetched.
    private void consumeOverHttp(Group group, Removal removal) {
        group.create();
        Http http = new Http(node.managementPort());
        String members = "/groups/" + name + "/members";
        String member =
                members
                        + "/"
                        + Http.json(http.with("{'batchEvents':1}").post(members), 201)
                                .get("member")
                                .asText();
        handleBatch(http, member);
        remove(removal, 2);
        handleBatch(http, member);
        http.given().delete(member).then().statusCode(204);
    }

    private void handleBatch(Http http, String member) {
        JsonNode batch = Http.json(http.given().post(member + "/fetch?waitSeconds=30"), 200);
        seen.add(batch.at("/events/0/stream").asText());
        http.with("{'batch':" + batch.get("batch") + "}")
                .post(member + "/ack")
                .then()
                .statusCode(204);
    }

    /// The lag is a holder, too. Once it has fallen, the node has counted the removal.
    private void remove(Removal removal, long lag) {
        String stream = name + "-removed";
        awaitLag(lag);
        switch (removal) {
            case FORCED_TRIM -> client.trim(stream).upTo(0).force().send();
            case FORCED_TOMBSTONE -> client.trim(stream).tombstone().force().send();
            case SKIP ->
                    Admin.of(client)
                            .skip(
                                    client.read(Source.stream(stream)).stream().toList().getFirst(),
                                    "a test");
            case ERASURE -> client.erasures().erase(Erase.stream(stream));
        }
        awaitLag(lag - 1);
        client.groups().acceptGap(name);
    }

    private void awaitLag(long events) {
        until(() -> client.groups().status(name).lagEvents().orElse(-1) == events);
    }
}
