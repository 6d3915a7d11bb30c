package io.ridgeline.it.groups;

import static io.ridgeline.it.groups.GroupTesting.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.admin.Admin;
import io.ridgeline.client.Erase;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.EventIterator;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.SubscriptionBuilder;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.TestEnvironment;
import java.time.Duration;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;

/// A reader with a checkpoint of its own: it advances a group, and learns of trimmed events.
class AdvanceGroupIT {
    private static final Node node =
            Node.on(TestEnvironment.folder(AdvanceGroupIT.class, "node").resolve("data"))
                    .with("ridgeline.partitions", "2")
                    .start();
    private static final RidgelineClient client =
            RidgelineClient.connect("127.0.0.1:" + node.port());

    /// The name of the group, and the prefix of its streams.
    private final String name = "own" + UUID.randomUUID();

    @AfterAll
    static void stop() {
        client.close();
        node.close();
    }

    /// {@return the checkpoint after a new event}
    private String append(String suffix, String type) {
        client.append(name + suffix).event(type, "{}").send();
        try (EventIterator events =
                client.read(Source.all()).ordered().streamPrefix(name).iterator()) {
            events.forEachRemaining(_ -> {});
            return events.checkpoint();
        }
    }

    private void assertRefused(String checkpoint, ErrorCode code, String cause) {
        assertThatThrownBy(() -> client.groups().advance(name, checkpoint))
                .isInstanceOfSatisfying(
                        RidgelineException.class, e -> assertThat(e.code()).isEqualTo(code))
                .hasMessageContaining(cause);
    }

    @Test
    void aGroupMovesOnlyForwardAndAMemberContinuesThere() {
        client.group(name).streamPrefix(name).shared().create();
        String first = append("-1", "Placed");
        String second = append("-2", "Placed");
        append("-3", "Placed");

        long checkpoint = client.groups().advance(name, second).status().checkpoint();

        assertThat(client.groups().advance(name, first).status().checkpoint())
                .isGreaterThanOrEqualTo(checkpoint);
        List<String> handled = new CopyOnWriteArrayList<>();
        try (GroupMember _ =
                client.group(name).existing().start(event -> handled.add(event.stream()))) {
            until(() -> !handled.isEmpty());
            assertRefused(second, ErrorCode.GROUP_BLOCKED, "has members");
        }
        assertThat(handled).containsExactly(name + "-3");
    }

    @Test
    void anUnknownOrPausedGroupAndAWrongPlaceAreRefused() {
        String checkpoint = append("-1", "Placed");
        assertRefused(checkpoint, ErrorCode.NOT_FOUND, "there is no group");

        client.group(name).streamPrefix(name).create();
        assertRefused("cut", ErrorCode.INVALID_REQUEST, "is not a checkpoint");
        assertRefused(
                checkpoint + ".a" + (Long.MAX_VALUE - 1),
                ErrorCode.INVALID_REQUEST,
                "in the future");

        client.groups().pause(name);
        assertRefused(checkpoint, ErrorCode.GROUP_BLOCKED, "is paused");
    }

    private List<String> receive(SubscriptionBuilder subscription) {
        List<String> seen = new CopyOnWriteArrayList<>();
        try (Subscription _ =
                subscription
                        .streamPrefix(name)
                        .start(event ->
                                seen.add(
                                        event.stream().substring(name.length())
                                                + " "
                                                + event.type()))) {
            until(() -> seen.contains("-last Placed"));
        }
        return seen;
    }

    @Test
    void onlyTrimmedEventsOfTheFilterAreReported() {
        List.of("-trimmed", "-erased", "-skipped").forEach(suffix -> append(suffix, "Placed"));
        append("-other", "Viewed");
        client.trim(name + "-trimmed").tombstone().send();
        client.trim(name + "-other").upTo(0).send();
        client.erasures().erase(Erase.stream(name + "-erased"));
        Admin.of(client)
                .skip(
                        client.read(Source.stream(name + "-skipped")).first().orElseThrow(),
                        "a test");
        append("-last", "Placed");

        assertThat(receive(client.subscribe(Source.all()).reportTrimmed().type("Placed")))
                .containsExactly("-trimmed $trimmed", "-last Placed");
        assertThat(receive(client.subscribe(Source.all()).reportTrimmed()))
                .containsExactly(
                        "-trimmed $trimmed",
                        "-erased $skipped",
                        "-skipped $skipped",
                        "-other $trimmed",
                        "-last Placed");
        assertThat(receive(client.subscribe(Source.all()).ordered()))
                .containsExactly("-erased $skipped", "-skipped $skipped", "-last Placed");
    }

    @Test
    void trimmedEventsCannotBeSelectedByTags() {
        try (Subscription tagged =
                client.subscribe(Source.all()).reportTrimmed().tag("a", "b").start(_ -> {})) {
            assertThat(tagged.done())
                    .failsWithin(Duration.ofMinutes(1))
                    .withThrowableOfType(ExecutionException.class)
                    .withMessageContaining("all.reports_trimmed");
        }
    }
}
