package io.ridgeline.runtime.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.runtime.call.ClientBudget.Kind;
import io.ridgeline.runtime.memory.MemoryShare;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ClientBudgetTest {
    private final MemoryShare share = new MemoryShare(3_200);
    private final ClientBudget budget = new ClientBudget(share);
    private final List<String> evicted = new ArrayList<>();

    private void connect(String name, boolean isIdle) {
        assertThat(budget.tryTake(Kind.CONNECTION, 700)).isTrue();
        budget.add(
                new ClientBudget.Connection() {
                    @Override
                    public long heldBytes() {
                        return 700;
                    }

                    @Override
                    public boolean isIdleSince(long nanos) {
                        return isIdle;
                    }

                    @Override
                    public void evict() {
                        evicted.add(name);
                        budget.release(700);
                    }
                });
    }

    private int fill(Kind kind) {
        int taken = 0;
        while (budget.tryTake(kind, 50)) {
            taken += 50;
        }
        return taken;
    }

    @Test
    void subscriptionsLeaveRoomForOtherCallsAndThoseForConnectionsAndAppends() {
        assertThat(fill(Kind.SUBSCRIPTION)).isEqualTo(2_800);
        assertThat(fill(Kind.STREAMING_CALL)).isEqualTo(150);
        assertThat(fill(Kind.READ)).isEqualTo(100);
        assertThat(fill(Kind.POST)).isEqualTo(50);
        assertThat(fill(Kind.CONNECTION)).isEqualTo(50);
        assertThat(fill(Kind.APPEND)).isEqualTo(50);
    }

    @Test
    void theOldestIdleConnectionsAreClosedButNoMoreThanNecessary() {
        connect("busy", false);
        connect("old", true);
        connect("newer", true);
        connect("newest", true);
        assertThat(evicted).isEmpty();

        assertThat(budget.tryTake(Kind.SUBSCRIPTION, 1_000)).isTrue();

        assertThat(evicted).containsExactly("old", "newer");
        assertThat(share.usedBytes()).isEqualTo(2_400);
    }

    @Test
    void aRequestClosesConnectionsOnlyIfItThenFits() {
        connect("busy", false);
        connect("idle", true);

        assertThat(budget.tryTake(Kind.UPLOAD, 2_101)).isFalse();
        assertThat(evicted).isEmpty();

        assertThat(budget.tryTake(Kind.UPLOAD, 2_100)).isTrue();
        assertThat(evicted).containsExactly("idle");
    }

    @Test
    void aBusyConnectionIsNeverClosed() {
        for (int i = 0; i < 4; i++) {
            connect("busy", false);
        }

        assertThat(budget.tryTake(Kind.CONNECTION, 700)).isFalse();

        assertThat(evicted).isEmpty();
        assertThat(share.usedBytes()).isEqualTo(2_800);
    }
}
