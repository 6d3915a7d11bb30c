package io.ridgeline.engine.shard;

import static org.assertj.core.api.Assertions.assertThat;

import io.ridgeline.engine.RecordingPorts;
import io.ridgeline.engine.context.ByteBudget;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ColdInputsTest {
    private static final List<Runnable> LOOKUPS = List.of(() -> {});

    private final ByteBudget memory = new ByteBudget(1_000);
    private final ColdInputs inputs = new ColdInputs(new RecordingPorts(), () -> 0, 10, memory);
    private final List<String> done = new ArrayList<>();

    /// @param name begins with the key
    private void run(String name, int bytes) {
        inputs.run(
                new ColdInputs.Input(name.charAt(0), bytes, true, () -> done.add(name)), LOOKUPS);
    }

    @Test
    void anInputWaitsForTheLookupsOfEarlierOnesWithItsKey() {
        run("a1", 1);
        run("a2", 1);
        run("b1", 1);

        inputs.release(1);
        inputs.release(2);
        assertThat(done).containsExactly("b1");
        inputs.release(0);
        assertThat(done).containsExactly("b1", "a1", "a2");
    }

    @Test
    void theOldestInputsRunWhenTheMemoryIsUsedUp() {
        run("a1", 400);
        run("b1", 400);
        run("c1", 400);
        assertThat(done).containsExactly("a1");
        assertThat(List.of(inputs.appends(), inputs.bytes())).containsExactly(2, 800);

        run("d1", 2_000);
        assertThat(done).containsExactly("a1", "b1", "c1", "d1");
        assertThat(memory.usedBytes()).isZero();
    }
}
