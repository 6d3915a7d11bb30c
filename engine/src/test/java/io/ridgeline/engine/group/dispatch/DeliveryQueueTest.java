package io.ridgeline.engine.group.dispatch;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.ridgeline.engine.group.Assignment;
import io.ridgeline.engine.group.Attempts;
import io.ridgeline.engine.group.GroupSettings;
import io.ridgeline.spi.event.StreamKey;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class DeliveryQueueTest implements DeliveryQueue.Owner {
    private static final long UNREADABLE = 3;

    @Override
    public long replayUntil(PendingEvent event) {
        return -1;
    }

    @Override
    public boolean passesIfRemoved(PendingEvent event) {
        if (event.ordinal == UNREADABLE) {
            throw new IllegalStateException("the replica cannot be reached");
        }
        return false;
    }

    @Override
    public boolean isRemoved(PendingEvent event) {
        return false;
    }

    @Override
    public long removals() {
        return 0;
    }

    @Override
    public long removalsBeforeRead() {
        return 0;
    }

    /// The checkpoint passes each event that is not in the queue (G2).
    @Test
    void keepsAllEventsIfTheCheckForAnErasureFails() {
        DeliveryQueue queue =
                new DeliveryQueue(
                        this,
                        new GroupSettings(
                                GroupSettings.Mode.BY_EVENT, ByteBuffer.allocate(0), 3, 1, 10),
                        1);
        for (int ordinal = 1; ordinal <= 4; ordinal++) {
            OwnedRange range =
                    new OwnedRange(
                            new Assignment.Range(ordinal, 1, false, 0, List.of()), Attempts.NONE);
            range.isRevoked = ordinal == 1;
            queue.add(
                    new PendingEvent(
                            range, new StreamKey("s", "s"), ordinal, ordinal, new byte[1], false));
        }

        assertThatIllegalStateException().isThrownBy(() -> queue.send(1, 1, 10, 0));

        List<Long> left = new ArrayList<>();
        queue.forEach(event -> left.add(event.ordinal));
        assertThat(left).containsExactly(1L, 2L, 3L, 4L);
    }
}
