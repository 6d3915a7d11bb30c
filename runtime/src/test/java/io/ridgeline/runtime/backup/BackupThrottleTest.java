package io.ridgeline.runtime.backup;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class BackupThrottleTest {
    private final Queue<Runnable> pool = new ArrayDeque<>();
    private final Queue<Runnable> paced = new ArrayDeque<>();
    private long events;
    private long nanos;
    private final BackupThrottle throttle =
            new BackupThrottle(() -> events, () -> nanos, pool::add, paced::add);

    private boolean isPaced() {
        int before = pool.size();
        throttle.execute(() -> {});
        return pool.size() == before;
    }

    @Test
    void readsArePacedUntilNoEventHasArrivedForAWhile() {
        assertThat(isPaced()).isTrue();
        nanos += BackupThrottle.BUSY_NANOS - 1;
        assertThat(isPaced()).isTrue();
        nanos++;
        assertThat(isPaced()).isFalse();
        events++;
        assertThat(isPaced()).isTrue();
        assertThat(paced).hasSize(3);
    }

    @Test
    void aReadThatHasWaitedForTooLongIsNotPaced() {
        List<String> done = new ArrayList<>();
        throttle.execute(() -> done.add("first"));
        throttle.execute(() -> done.add("second"));

        nanos += BackupThrottle.WAIT_NANOS_MAX - 1;
        paced.remove().run();
        nanos++;
        paced.remove().run();
        assertThat(done).containsExactly("first");

        pool.remove().run();
        assertThat(done).containsExactly("first", "second");
    }
}
