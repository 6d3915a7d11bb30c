package io.ridgeline.adapter.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/// Fails a test class unless all tests of the suite that it inherits have passed.
public final class SuiteSize implements TestWatcher, AfterAllCallback {
    private final int expected;
    private final AtomicInteger passed = new AtomicInteger();

    public SuiteSize(int expected) {
        this.expected = expected;
    }

    @Override
    public void testSuccessful(ExtensionContext context) {
        passed.incrementAndGet();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        if (!context.getRequiredTestClass().isMemberClass()) {
            assertThat(passed.getAndSet(0)).as("passed tests of the suite").isEqualTo(expected);
        }
    }
}
