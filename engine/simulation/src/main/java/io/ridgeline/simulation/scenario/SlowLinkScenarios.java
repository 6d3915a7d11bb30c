package io.ridgeline.simulation.scenario;

import static io.ridgeline.simulation.scenario.ScenarioDriver.require;

import io.ridgeline.engine.message.FromCoordinator.ReplicateWrite;
import io.ridgeline.engine.message.Sync.PartitionSyncResponse;
import io.ridgeline.engine.state.PartitionStatus.Degradation;
import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.plan.SyncMode;
import io.ridgeline.simulation.trace.MessageText;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.transport.Lane;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/// Schedules in which much data is not acknowledged before the first timeout, although none is lost
/// (H7).
final class SlowLinkScenarios {
    private static final long SLOW_NANOS = 500_000_000;

    private SlowLinkScenarios() {}

    static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "H7: many entries are on a slow link",
                        List.of("RESEND_PROBES_BEHIND_MANY"),
                        new Scenario.Setup(3),
                        SlowLinkScenarios::slowWrites),
                new Scenario(
                        "H7: pages are on a slow link",
                        List.of("PAGE_TIMEOUT_ADAPTS"),
                        new Scenario.Setup(3, 0, SyncMode.BLOCKING, true),
                        SlowLinkScenarios::slowPages),
                new Scenario(
                        "H7: a full disk refuses many entries",
                        List.of("PAGE_KEEPS_BACKOFF"),
                        new Scenario.Setup(3),
                        SlowLinkScenarios::fullFollower));
    }

    private static void slowWrites(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode c = driver.otherThan(a);
        driver.run(1);
        List<Long> sent = new ArrayList<>();
        driver.cluster()
                .network()
                .addHold((from, to, lane, frame) -> {
                    if (from != a.index() || to != c.index() || lane == Lane.CONTROL) {
                        return 0;
                    }
                    MessageText.messages(frame, ReplicateWrite.class)
                            .forEach(write ->
                                    write.entries().forEach(entry -> sent.add(entry.index())));
                    MessageText.messages(frame, PartitionSyncResponse.class)
                            .forEach(page ->
                                    page.entries().forEach(entry -> sent.add(entry.index())));
                    return SLOW_NANOS;
                });
        long end = driver.watermark(a) + 20;
        for (int i = 0; i < 20; i++) {
            driver.append(a, largeAppend(driver, i));
        }
        driver.await("all entries on the slow replica", 5, () -> driver.watermark(c) >= end);
        require(sent.size() == 20, "a slow link carries each entry once", "the indexes " + sent);
    }

    /// Each empty write makes the follower ask for a page, which it cannot store either.
    private static void fullFollower(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode c = driver.otherThan(a);
        driver.run(1);
        c.storage().setFull(true);
        for (int i = 0; i < 3; i++) {
            driver.append(a, largeAppend(driver, i));
        }
        require(
                driver.tryAwait(
                        10,
                        () ->
                                driver.status(a).replicas().stream()
                                        .anyMatch(each -> each.degraded() == Degradation.STALLED)),
                "a replica that acknowledges nothing counts as stalled",
                driver.status(a).toString());
        c.storage().setFull(false);
        driver.await(
                "the entries on that replica",
                10,
                () -> driver.watermark(c) == driver.watermark(a));
    }

    private static Operation largeAppend(ScenarioDriver driver, int number) {
        NewEvent event =
                new NewEvent(
                        new UUID(1, number),
                        "large",
                        "opened",
                        "",
                        0,
                        0,
                        List.of(),
                        ByteBuffer.allocate(0),
                        ByteBuffer.allocate(20_000));
        return driver.cluster()
                .checker()
                .history()
                .add(ScenarioDriver.PARTITION, "large", List.of(event), List.of());
    }

    private static void slowPages(ScenarioDriver driver) {
        SimNode a = driver.startUpgraded();
        SimNode c = driver.otherThan(a);
        driver.crash(c);
        for (int i = 0; i < 200; i++) {
            driver.appendAcknowledged(a);
        }
        List<Long> pages = new ArrayList<>();
        driver.cluster()
                .network()
                .addHold((_, to, _, frame) -> {
                    int before = pages.size();
                    MessageText.messages(frame, PartitionSyncResponse.class)
                            .forEach(page -> pages.add(page.previous().index()));
                    return to == c.index() && pages.size() > before ? SLOW_NANOS : 0;
                });
        driver.start(c);
        driver.await(
                "the end of the catch-up", 120, () -> driver.watermark(c) >= driver.watermark(a));
        long distinct = pages.stream().distinct().count();
        // The first page is requested three times.
        require(
                distinct >= 5 && pages.size() <= distinct + 2,
                "a slow link carries each page once",
                "pages after the indexes " + pages);
    }
}
