package io.ridgeline.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@RidgelineTest
class IdleGroupsIT {
    /// Longer than the limit for a test, so a wait that does not fail at once fails the test.
    private static final Duration ENDLESS = Duration.ofDays(1);

    @Test
    void theWaitIncludesTheEventsThatHandlersAppend(RidgelineClient client, TestStore store) {
        // Each event makes work for the other group, which may have been idle just before.
        try (GroupMember ping = relay(client, "Ping", "Pong");
                GroupMember pong = relay(client, "Pong", "Ping")) {
            client.append("game").event("Pong", "{}").send();

            store.awaitIdle();

            assertThat(client.read(Source.stream("game")).stream().count()).isEqualTo(11);
            assertThat(List.of(ping, pong)).allMatch(GroupMember::isConnected);
        }
    }

    private static GroupMember relay(RidgelineClient client, String type, String answer) {
        return client.group(type)
                .type(type)
                .start(event -> {
                    if (event.version() < 10) {
                        client.append("game").event(answer, "{}").send();
                    }
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"exclusive", "shared", "by event"})
    void aParkedEventFailsTheWaitAtOnce(String mode, RidgelineClient client, TestStore store) {
        // The wait begins with this group, which never catches up.
        client.group("abandoned").create();
        var group = client.group("billing").attempts(2).backoff(Duration.ofMillis(1));
        group =
                switch (mode) {
                    case "shared" -> group.shared();
                    case "by event" -> group.byEvent();
                    default -> group.exclusive();
                };
        try (GroupMember member =
                group.listener(new GroupMember.Listener() {})
                        .start(event -> {
                            throw new IllegalStateException("no card");
                        })) {
            client.append("order-7").event("Placed", "{}").send();

            assertThatThrownBy(() -> store.awaitIdle(ENDLESS))
                    .isInstanceOf(AssertionError.class)
                    .hasMessageContainingAll(
                            member.group(), "version 0 of stream order-7", "no card");
        }
    }

    @Test
    void aPausedGroupFailsTheWaitAtOnce(RidgelineClient client, TestStore store) {
        client.group("billing").create();
        client.groups().pause("billing");
        client.append("order-7").event("Placed", "{}").send();

        assertThatThrownBy(() -> store.awaitIdle(ENDLESS))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("group billing is paused");
    }

    @Test
    void aGroupWithoutMembersIsIdleOnlyWhileItHasNoEvents(RidgelineClient client, TestStore store) {
        client.group("billing").type("Placed").create();
        client.append("order-7").event("Viewed", "{}").send();
        store.awaitIdle();

        client.append("order-7").event("Placed", "{}").send();

        assertThatThrownBy(() -> store.awaitIdle(Duration.ofMillis(100)))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("group billing has events to handle, but no member");
    }
}
