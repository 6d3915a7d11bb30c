package io.ridgeline.adapter.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Kills the coordinator of the partition under test during some tests of a suite, and restarts it
/// after each of them.
public final class CoordinatorKiller
        implements BeforeTestExecutionCallback, AfterTestExecutionCallback, AfterAllCallback {
    private final Function<Object, String> keyOfTest;
    private final Set<String> remaining;
    private TestCluster.@Nullable Outage outage;

    /// @param keyOfTest returns the partition key that a test instance uses
    /// @param methods the names of tests without a timeout that a takeover could exceed
    public CoordinatorKiller(Function<Object, String> keyOfTest, String... methods) {
        this.keyOfTest = keyOfTest;
        this.remaining = new HashSet<>(List.of(methods));
    }

    @Override
    public void beforeTestExecution(ExtensionContext context) {
        if (remaining.remove(context.getRequiredTestMethod().getName())) {
            outage =
                    TestCluster.ofSize(3)
                            .killCoordinatorOf(keyOfTest.apply(context.getRequiredTestInstance()));
        }
    }

    @Override
    public void afterTestExecution(ExtensionContext context) {
        if (outage != null) {
            outage.end();
            outage = null;
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (!context.getRequiredTestClass().isMemberClass()) {
            assertThat(remaining).as("tests that the kill has missed").isEmpty();
        }
    }
}
