package io.ridgeline.simulation.scenario;

import static io.ridgeline.simulation.scenario.ScenarioDriver.PARTITION;
import static io.ridgeline.simulation.scenario.ScenarioDriver.require;
import static java.util.Objects.requireNonNull;

import io.ridgeline.engine.command.AdminCommand;
import io.ridgeline.engine.query.HiddenEvents;
import io.ridgeline.engine.request.SnapshotStreams;
import io.ridgeline.engine.state.PartitionView;
import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.spi.event.Events;
import io.ridgeline.spi.event.NewEvent;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Transaction;
import io.ridgeline.spi.storage.Direction;
import io.ridgeline.spi.storage.LogReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;

/// Scenarios with skipped events.
final class SkipScenarios {
    private final ScenarioDriver driver;
    private final SimNode a;

    /// The partition begins with one event in the stream `s`.
    private SkipScenarios(ScenarioDriver driver) {
        this.driver = driver;
        a = driver.startUpgraded();
    }

    static List<Scenario> all() {
        return List.of(
                new Scenario(
                        "S3: snapshots arrive after a skip",
                        List.of("SKIP_HIDES_SNAPSHOTS"),
                        new Scenario.Setup(3),
                        driver -> new SkipScenarios(driver).lateSnapshots()));
    }

    /// Both snapshots follow the skip in the log, but only the writer of the second knew of it.
    /// Each is the first of its stream, since the checker knows no trims that no client has asked
    /// for.
    private void lateSnapshots() {
        Operation other = driver.operation("t");
        driver.append(a, other);
        driver.await("acknowledgement", 10, other::isAcknowledged);
        for (long sequence : new long[] {0, 1}) {
            driver.command(a, reply -> new AdminCommand.SkipEvent(PARTITION, sequence, "", reply));
            driver.run(1);
        }
        StreamKey outdated = storeSnapshot("s", 0);
        StreamKey current = storeSnapshot("t", 1);
        driver.crash(a);
        driver.start(a);
        driver.run(10);
        for (SimNode node : driver.cluster().nodes()) {
            require(
                    !isShown(node, outdated) && isShown(node, current),
                    "readers get exactly the snapshots without skipped events",
                    node.id() + " shows another one");
        }
    }

    private StreamKey storeSnapshot(String subject, int knownSkips) {
        StreamKey stream = SnapshotStreams.of(new StreamKey(subject, subject));
        ByteBuffer json = StandardCharsets.UTF_8.encode("{\"skippedEvents\":" + knownSkips + "}");
        NewEvent event =
                new NewEvent(
                        new UUID(1, knownSkips),
                        stream.stream(),
                        SnapshotStreams.TYPE,
                        "",
                        0,
                        0,
                        List.of(),
                        json,
                        json);
        Operation operation =
                driver.cluster()
                        .checker()
                        .history()
                        .add(PARTITION, subject, List.of(event), List.of());
        driver.append(a, operation);
        driver.await("snapshot", 10, operation::isAcknowledged);
        return stream;
    }

    private static boolean isShown(SimNode node, StreamKey snapshots) {
        PartitionView view = requireNonNull(node.published(PARTITION));
        LogReader reader = requireNonNull(node.reader(PARTITION));
        Transaction snapshot =
                reader.stream(snapshots, 0, Direction.FORWARD, view.watermark().index(), 1)
                        .getFirst()
                        .transaction();
        Events event = snapshot.events();
        event.next();
        return HiddenEvents.NONE
                .skipping(view.skipped())
                .show(
                        snapshot,
                        event,
                        (_, shown) -> shown.type().equals(SnapshotStreams.TYPE),
                        () -> false);
    }
}
