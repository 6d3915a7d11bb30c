package io.ridgeline.it.groups;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineException;
import java.time.Duration;
import java.util.concurrent.Callable;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;

/// Shared by the tests of consumer groups on one node.
final class GroupTesting {
    static final Duration PATIENCE = Duration.ofSeconds(60);
    static final GroupMember.Listener QUIET = new GroupMember.Listener() {};

    private GroupTesting() {}

    static String name(RecordedEvent event) {
        return event.stream() + "@" + event.version();
    }

    static void until(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(20))
                .until(condition);
    }

    static void assertFails(ErrorCode code, String text, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        RidgelineException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
