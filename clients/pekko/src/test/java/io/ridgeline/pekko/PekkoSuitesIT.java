package io.ridgeline.pekko;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.ridgeline.adapter.testing.TestCluster;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.apache.pekko.persistence.CapabilityFlag;
import org.apache.pekko.persistence.japi.journal.JavaJournalSpec;
import org.apache.pekko.persistence.japi.snapshot.JavaSnapshotStoreSpec;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.scalatest.Args;
import org.scalatest.Reporter;
import org.scalatest.Status;
import org.scalatest.events.Event;
import org.scalatest.events.TestSucceeded;
import org.scalatest.tools.Runner;

/// Runs Pekko's suites, with all optional capabilities, in ScalaTest's runner.
public class PekkoSuitesIT {
    private static final int JOURNAL_TESTS = 17;
    private static final int SNAPSHOT_TESTS = 13;

    /// The suites number their persistence ids by test. The coordinator dies in this one.
    private static final String VICTIM = "p-4";

    /// ScalaTest creates suites and reporters by class name, so they find their run here.
    private static volatile @Nullable Run current;

    private static final class Run {
        final String context = TestCluster.newContext();
        final AtomicInteger passed = new AtomicInteger();
        final AtomicInteger restarts = new AtomicInteger();
        final TestCluster cluster;
        final boolean kills;

        Run(int nodes, boolean kills) {
            this.cluster = TestCluster.ofSize(nodes);
            this.kills = kills;
        }
    }

    @Test
    void journalOnOneNode() {
        check(JournalSuite.class, new Run(1, false), JOURNAL_TESTS);
    }

    @Test
    void snapshotStoreOnOneNode() {
        check(SnapshotSuite.class, new Run(1, false), SNAPSHOT_TESTS);
    }

    @ParameterizedTest(name = "kill: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("ci")
    void journalOnThreeNodes(boolean kills) {
        check(JournalSuite.class, new Run(3, kills), JOURNAL_TESTS);
    }

    @ParameterizedTest(name = "kill: {0}")
    @ValueSource(booleans = {false, true})
    @Tag("ci")
    void snapshotStoreOnThreeNodes(boolean kills) {
        check(SnapshotSuite.class, new Run(3, kills), SNAPSHOT_TESTS);
    }

    private static void check(Class<?> suite, Run run, int tests) {
        current = run;
        assertThat(
                        Runner.run(
                                new String[] {
                                    "-oWC", "-C", Counter.class.getName(), "-s", suite.getName()
                                }))
                .as("ScalaTest reports success")
                .isTrue();
        assertThat(run.passed).hasValue(tests);
        assertThat(run.restarts).hasValue(run.kills ? 1 : 0);
    }

    private static Run currentRun() {
        return requireNonNull(current);
    }

    /// Runs a test, during which the coordinator of a key dies if it is the chosen one.
    private static Status withOutage(int number, String key, Supplier<Status> test) {
        Run run = currentRun();
        if (!run.kills || !VICTIM.equals("p-" + number)) {
            return test.get();
        }
        TestCluster.Outage outage = run.cluster.killCoordinatorOf(key);
        try {
            return test.get();
        } finally {
            outage.end();
            run.restarts.incrementAndGet();
        }
    }

    /// {@return the configuration of the plugins, with timeouts that outlast any takeover}
    static Config settings(TestCluster cluster, String context) {
        return ConfigFactory.parseString(
                """
                pekko.loglevel = WARNING
                pekko.test.single-expect-default = 90s
                pekko.persistence.journal.plugin = ridgeline.journal
                pekko.persistence.snapshot-store.plugin = ridgeline.snapshot-store
                ridgeline.client { servers = "%s", timeout = 60s }
                ridgeline.journal { context = "%2$s", circuit-breaker.call-timeout = 90s }
                ridgeline.snapshot-store { context = "%2$s", circuit-breaker.call-timeout = 90s }
                """
                        .formatted(cluster.servers(), context));
    }

    public static final class Counter implements Reporter {
        @Override
        public void apply(Event event) {
            if (event instanceof TestSucceeded) {
                currentRun().passed.incrementAndGet();
            }
        }
    }

    public static final class JournalSuite extends JavaJournalSpec {
        private int tests;

        public JournalSuite() {
            // The suite expects a recovery without a snapshot after the first events were deleted.
            super(
                    ConfigFactory.parseString(
                                    "ridgeline.journal.trimmed-events = refuse-after-snapshot")
                            .withFallback(settings(currentRun().cluster, currentRun().context)));
        }

        @Override
        public CapabilityFlag supportsMetadata() {
            return CapabilityFlag.on();
        }

        @Override
        public Status runTest(String name, Args args) {
            return withOutage(++tests, currentRun().context, () -> super.runTest(name, args));
        }
    }

    public static final class SnapshotSuite extends JavaSnapshotStoreSpec {
        private int tests;

        public SnapshotSuite() {
            super(settings(currentRun().cluster, currentRun().context));
        }

        @Override
        public CapabilityFlag supportsMetadata() {
            return CapabilityFlag.on();
        }

        @Override
        public Status runTest(String name, Args args) {
            return withOutage(
                    ++tests,
                    currentRun().context + "-snapshots/" + VICTIM,
                    () -> super.runTest(name, args));
        }
    }
}
