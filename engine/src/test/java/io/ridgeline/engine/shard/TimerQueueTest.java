package io.ridgeline.engine.shard;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class TimerQueueTest {
    private final Map<String, Long> times = new HashMap<>();
    private final TimerQueue<String> queue =
            new TimerQueue<>(owner -> times.getOrDefault(owner, Long.MAX_VALUE));
    private final List<String> ran = new ArrayList<>();

    private void set(String owner, long atNanos) {
        times.put(owner, atNanos);
        queue.add(owner, atNanos);
    }

    @Test
    void anOwnerThatIsAlwaysDueRunsOnceInEachCallAndDelaysNoOther() {
        set("busy", 1);
        set("other", 5);

        queue.runDue(
                10,
                owner -> {
                    ran.add(owner);
                    if (owner.equals("busy") && ran.size() < 100) {
                        set(owner, 0);
                    }
                });

        assertThat(ran).containsExactly("busy", "other");
        assertThat(queue.nextNanos()).isZero();
    }

    @Test
    void aNewTimeCancelsTheOldOne() {
        set("a", 1);
        set("a", 20);

        queue.runDue(10, ran::add);

        assertThat(ran).isEmpty();
        assertThat(queue.nextNanos()).isEqualTo(20);
    }
}
