package io.ridgeline.runtime.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.runtime.memory.MemoryShare;
import java.util.ArrayList;
import java.util.List;
import org.awaitility.Awaitility;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/// There are 100 bytes of memory, of which 75 are available to slow and new clients.
@NullMarked
class UnreadResponsesTest {
    private final MemoryShare memory = new MemoryShare(100);
    private final UnreadResponses all = new UnreadResponses(memory);
    private final List<String> happened = new ArrayList<>();

    private UnreadResponse call(String name) {
        return new UnreadResponse(
                all,
                () -> happened.add(name + " wakes"),
                () -> happened.add(name + " is reset"),
                1);
    }

    @Test
    void aCallWaitsUntilTheClientsOfOthersHaveRead() {
        UnreadResponse slow = call("slow");
        UnreadResponse next = call("next");
        assertThat(slow.maySend()).isTrue();
        slow.onUnread(80);

        assertThat(next.maySend()).isFalse();
        assertThat(next.maySend()).isFalse();
        assertThat(happened).isEmpty();

        slow.onRead();

        assertThat(happened).containsExactly("next wakes");
        assertThat(next.maySend()).isTrue();
    }

    @Test
    void responsesOnTheHeapFillTheShareSooner() {
        UnreadResponse local = all.open(() -> {}, () -> {}, true);
        local.onUnread(10);
        assertThat(call("first").maySend()).isTrue();

        local.onUnread(20);
        assertThat(call("second").maySend()).isFalse();
        local.onRead();
        assertThat(happened).containsExactly("second wakes");
    }

    @Test
    void clientsThatReadQuicklyAreServedBesideSlowOnes() {
        UnreadResponse fast = call("fast");
        fast.onRead();
        call("slow").onUnread(80);

        assertThat(fast.maySend()).isTrue();
        assertThat(call("new").maySend()).isFalse();
    }

    @Test
    void theSlowestCallIsResetOnceOthersNeedItsMemory() {
        UnreadResponse slowest = call("slowest");
        slowest.onUnread(40);
        UnreadResponse slow = call("slow");
        slow.onUnread(40);
        all.resetSlowCalls();
        assertThat(happened).as("nobody waits").isEmpty();

        assertThat(call("next").maySend()).isFalse();
        Awaitility.await()
                .untilAsserted(() -> {
                    all.resetSlowCalls();
                    assertThat(happened).isNotEmpty();
                });

        assertThat(happened).containsExactly("slowest is reset");
        slowest.onEnd();
        assertThat(happened).containsExactly("slowest is reset", "next wakes");
    }

    @Test
    void unreadBytesOfACallAreCountedOnce() {
        UnreadResponse call = call("one");
        call.onUnread(10);
        call.onUnread(30);
        call.onUnread(20);
        assertThat(memory.usedBytes()).isEqualTo(30);

        call.onEnd();
        call.onUnread(50);

        assertThat(memory.usedBytes()).isZero();
    }
}
