package io.ridgeline.it.timers;

import static io.ridgeline.it.timers.TimerTesting.LONG;
import static io.ridgeline.it.timers.TimerTesting.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ridgeline.admin.Admin;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/// Timers on a node whose clock has jumped. `ModelIT` has a wrong clock in a cluster.
@Processes
class TimerClocksIT {
    @BeforeAll
    static void requireFakeTime() {
        assumeTrue(LocalCluster.canShiftClocks(), "libfaketime is not installed");
    }

    /// Two nodes live through 40 hours in two restarts, each of which they believe.
    @Test
    void aNodeThatReturnsAfterADayTrustsTheMajorityThatHasRun() {
        try (LocalCluster cluster =
                        LocalCluster.of(
                                        TestEnvironment.folder(TimerClocksIT.class, "return"),
                                        3,
                                        node -> node.with("ridgeline.partitions", "1"))
                                .start();
                TimerTesting store = TimerTesting.connect(cluster)) {
            store.awaitRound("order-1");
            cluster.kill(3);
            for (int hours : List.of(20, 40)) {
                for (int node : List.of(1, 2)) {
                    cluster.kill(node);
                    cluster.shiftClock(node, hours * 3_600);
                    cluster.restart(node);
                }
                for (int node : List.of(1, 2)) {
                    until(() -> Admin.of(store.client()).transfer(0, "n" + node));
                    store.awaitRound("order-1");
                }
            }
            cluster.shiftClock(3, 40 * 3_600);
            cluster.restart(3);
            until(() -> Admin.of(store.client()).transfer(0, "n3"));

            store.client().append("order-1").timer("payment", Instant.now(), "PaymentDue").send();

            store.awaitTypes("order-1", "PaymentDue");
            until(() -> assertThat(store.findings("TIMERS_PAUSED")).isEmpty());
        }
    }

    @Test
    void overdueTimersWaitAfterAJumpUntilAnOperatorConfirmsIt() {
        try (LocalCluster single =
                        LocalCluster.of(TestEnvironment.folder(TimerClocksIT.class, "jump"), 1)
                                .start();
                TimerTesting store = TimerTesting.connect(single)) {
            store.client().append("order-1").timer("payment", LONG, "PaymentDue").send();
            store.client()
                    .append("order-2")
                    .timer("payment", Instant.now().plus(LONG.multipliedBy(2)), "PaymentDue")
                    .send();
            store.awaitRound("order-1");

            single.kill(1);
            single.shiftClock(1, (int) LONG.plus(Duration.ofHours(1)).toSeconds());
            single.restart(1);

            until(() ->
                    assertThat(store.findings("TIMERS_PAUSED"))
                            .singleElement()
                            .asString()
                            .contains("jumped ahead by 30d 1h"));
            // Delays that begin after the jump pass in running time.
            store.awaitRound("order-1");
            assertThat(store.types("order-1")).isEmpty();
            assertThat(single.node(1).metric("ridgeline_timers_paused")).isOne();

            assertThat(store.client().timers().resume())
                    .singleElement()
                    .asString()
                    .contains("jumped");

            store.awaitTypes("order-1", "PaymentDue");
            assertThat(store.pending("order-2")).containsExactly("payment");
            until(() -> assertThat(store.findings("TIMERS_PAUSED")).isEmpty());
        }
    }
}
