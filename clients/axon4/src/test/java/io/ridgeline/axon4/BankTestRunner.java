package io.ridgeline.axon4;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.example.bank.BankTest;
import java.io.PrintWriter;
import org.junit.platform.engine.discovery.DiscoverySelectors;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

/// Runs the tests of the example in a JVM of their own.
final class BankTestRunner {
    private static final int TESTS = 3;

    private BankTestRunner() {}

    public static void main(String[] arguments) {
        SummaryGeneratingListener results = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(DiscoverySelectors.selectClass(BankTest.class))
                                .build(),
                        results);
        results.getSummary().printFailuresTo(new PrintWriter(System.out, true, UTF_8));
        System.exit(results.getSummary().getTestsSucceededCount() == TESTS ? 0 : 1);
    }
}
