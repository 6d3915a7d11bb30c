package io.ridgeline.it.modelbased.front;

import io.ridgeline.it.process.TestEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.awaitility.Awaitility;

/// Waits for conditions, long enough for an overloaded machine.
public final class Patience {
    /// The longest wait.
    public static final Duration LIMIT =
            Duration.ofSeconds(TestEnvironment.setting("it.model.patience", 120));

    private Patience() {}

    /// Repeats assertions until they hold.
    public static void eventually(Runnable assertions) {
        Awaitility.await()
                .atMost(LIMIT)
                .pollInSameThread()
                .dontCatchUncaughtExceptions()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(100))
                .untilAsserted(assertions::run);
    }

    /// {@return the first result of an action whose assertions hold}
    public static <T> T eventuallyGet(Supplier<T> action) {
        List<T> results = new ArrayList<>();
        eventually(() -> results.add(action.get()));
        return results.getFirst();
    }
}
