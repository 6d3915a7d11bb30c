package io.ridgeline.simulation.scenario;

import static io.ridgeline.simulation.scenario.ScenarioDriver.FOREVER;
import static io.ridgeline.simulation.scenario.ScenarioDriver.PARTITION;
import static io.ridgeline.simulation.scenario.ScenarioDriver.require;

import io.ridgeline.engine.Protocol;
import io.ridgeline.engine.message.FromCoordinator.HorizonRequest;
import io.ridgeline.engine.message.FromCoordinator.ReplicateWrite;
import io.ridgeline.engine.message.NodeMessage;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.state.ClosedTime;
import io.ridgeline.engine.transaction.TransactionResult;
import io.ridgeline.simulation.checker.CheckedTransaction;
import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.cluster.SimCluster;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.simulation.cluster.SimTransactions;
import io.ridgeline.simulation.plan.SyncMode;
import io.ridgeline.spi.PartitionId;
import io.ridgeline.spi.event.Ordinals;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Scenarios with commit times and closed times. At first, A coordinates all partitions.
///
/// Heartbeats spread the clocks, which hides most mistakes. So these scripts put one clock ahead,
/// and reach the critical step before the next heartbeat, or cut the links.
final class OrderScenarios {
    private static final long MILLI = 1_000_000;
    private static final long MINUTE_MILLIS = 60_000;
    private static final long HOUR_MILLIS = 60 * MINUTE_MILLIS;
    private static final PartitionId SECOND = new PartitionId(1);

    private final ScenarioDriver driver;
    private final SimCluster cluster;
    private final SimNode a;
    private final SimNode b;
    private final SimNode c;

    private OrderScenarios(ScenarioDriver driver) {
        this.driver = driver;
        cluster = driver.cluster();
        cluster.causes().passNoTimes();
        a = driver.startUpgraded();
        b = driver.otherThan(a);
        c = driver.otherThan(a, b);
        driver.forceTakeovers(a);
        driver.run(0.2);
    }

    static List<Scenario> all() {
        return List.of(
                scenario(
                        "O1: a takeover by a node whose clock is behind",
                        OrderScenarios::slowSuccessor,
                        "TIME_FOLLOWS_LOG"),
                scenario(
                        "O1: all nodes restart with clocks behind the log",
                        OrderScenarios::restart,
                        "TIME_SURVIVES_RESTART"),
                scenario(
                        "O1: one wall clock jumps a year ahead",
                        OrderScenarios::wrongWall,
                        "WRONG_WALL_IGNORED"),
                scenario(
                        "O2: a node whose clock is ahead forwards an append",
                        OrderScenarios::forwardedCause,
                        "APPEND_CARRIES_TIME"),
                new Scenario(
                        "O2: the answer to a forwarded append causes one in another partition",
                        List.of("ANSWER_RAISES_CLOCK"),
                        new Scenario.Setup(3, 0, SyncMode.BLOCKING, false, 2),
                        driver -> new OrderScenarios(driver).answeredCause()),
                new Scenario(
                        "O2: a transaction is decided by a node whose clock is behind a prepared key",
                        List.of("PREPARED_CARRIES_TIME", "PREPARED_RAISES_CLOCK"),
                        new Scenario.Setup(3, 0, SyncMode.BLOCKING, false, 2),
                        driver -> new OrderScenarios(driver).preparedCause()),
                scenario(
                        "O3: a reader's clock is ahead of the coordinator's",
                        OrderScenarios::fastReader,
                        "CLOSING_RAISES_CLOCK"),
                scenario(
                        "O4: a time is closed while an append is unconfirmed",
                        OrderScenarios::unconfirmedAppend,
                        "CLOSED_COVERS_TAIL",
                        "CLOSED_WHEN_CONFIRMED"),
                scenario(
                        "O5: an isolated coordinator is asked to close a time",
                        OrderScenarios::isolatedCoordinator,
                        "CLOSED_WITHIN_HORIZON",
                        "HORIZON_NEEDS_QUORUM"),
                scenario(
                        "O7: a replica promises a later epoch while it saves its ceiling",
                        OrderScenarios::promiseDuringSave,
                        "GRANT_IN_PROMISED_EPOCH"),
                scenario(
                        "O8: a replica loses power while it saves its ceiling",
                        OrderScenarios::powerCutDuringSave,
                        "GRANT_AFTER_CEILING"),
                scenario(
                        "O8: a coordinator needs a higher ceiling than the one being saved",
                        OrderScenarios::overlappingSaves),
                scenario(
                        "O9: only a ceiling remembers a closed time",
                        OrderScenarios::onlyTheCeilingKnows,
                        "EPOCH_ABOVE_CEILINGS"),
                scenario(
                        "O10: a new coordinator is asked to close before its epoch start is confirmed",
                        OrderScenarios::inheritedTail,
                        "CLOSED_COVERS_EPOCH_START"),
                scenario(
                        "O11: the disk that granted a horizon is replaced",
                        OrderScenarios::horizonOutlivesDisk,
                        "CONFIGURATION_VOIDS_HORIZON"),
                scenario(
                        "O11: the disk that covered a closed time is replaced",
                        OrderScenarios::closedTimeOutlivesDisk,
                        "CONFIGURATION_CARRIES_TIME"),
                new Scenario(
                        "O12: readers wait for an upgrade",
                        List.of("OLD_LOG_CLOSES_NOTHING"),
                        new Scenario.Setup(3),
                        OrderScenarios::upgrade));
    }

    private static Scenario scenario(
            String name, Consumer<OrderScenarios> script, String... rules) {
        return new Scenario(
                name,
                List.of(rules),
                new Scenario.Setup(3),
                driver -> script.accept(new OrderScenarios(driver)));
    }

    /// B has coordinated before, so it does not read the end of its log again.
    private void slowSuccessor() {
        takeOverAndAppend(b);
        takeOverAndAppend(a);
        a.pushClock(MINUTE_MILLIS);
        append(a, PARTITION);
        driver.crash(a);
        takeOverAndAppend(b);
    }

    private void restart() {
        a.pushClock(MINUTE_MILLIS);
        driver.appendAcknowledged(a);
        cluster.nodes().forEach(driver::losePower);
        append(driver.startAll(), PARTITION);
    }

    private void wrongWall() {
        a.wall().jump(365 * 24 * HOUR_MILLIS);
        driver.run(0.5);
        driver.appendAcknowledged(a);
        close(a);
        driver.crash(a);
        takeOverAndAppend(b);
        require(
                b.clock().now() < b.clock().wall() + Ordinals.spanOf(1_000_000),
                "one wrong clock does not move the cluster's time",
                "the clock is at "
                        + Instant.ofEpochMilli(Ordinals.toMicros(b.clock().now()) / 1_000));
    }

    private void forwardedCause() {
        b.pushClock(MINUTE_MILLIS);
        cluster.causes().onServed(b, b.clock().now());
        append(b, PARTITION);
    }

    /// B gets the answer, but not the entry.
    private void answeredCause() {
        driver.forceTakeover(b, SECOND);
        driver.run(0.2);
        driver.hold(a, b, ReplicateWrite.class, 50 * MILLI);
        a.pushClock(MINUTE_MILLIS);
        append(b, PARTITION);
        append(b, SECOND);
    }

    /// B drives and decides the transaction. Only the answer to the prepare tells it the time of
    /// the key's last event. A cut between the decision and that event could not complete the
    /// transaction.
    private void preparedCause() {
        driver.forceTakeover(b, SECOND);
        driver.run(0.2);
        driver.hold(a, b, ReplicateWrite.class, 200 * MILLI);
        driver.hold(null, b, NodeMessage.Clocks.class, 200 * MILLI);
        a.pushClock(MINUTE_MILLIS);
        Operation earlier = driver.operation(TransactionScenarios.X);
        driver.append(a, earlier);
        driver.await("acknowledgement", 10, earlier::isAcknowledged);
        long earlierTime = a.clock().latest();
        long decided =
                Objects.requireNonNull(commitAcrossKeys(b).get(TransactionScenarios.Y)).lastTime();
        require(
                decided > earlierTime,
                "a decision follows the earlier events of all its keys",
                decided + " is not after " + earlierTime);
    }

    private void fastReader() {
        b.pushClock(MINUTE_MILLIS);
        close(b);
        append(a, PARTITION);
    }

    private void unconfirmedAppend() {
        driver.hold(a, null, ReplicateWrite.class, 50 * MILLI);
        driver.append(a, driver.operation("x"));
        driver.run(0.005);
        close(a);
        driver.run(0.1);
    }

    private void isolatedCoordinator() {
        driver.isolate(a);
        a.pushClock(MINUTE_MILLIS);
        tryToClose(a);
        takeOverAndAppend(b);
    }

    /// B's promise to C reports the old ceiling.
    private void promiseDuringSave() {
        driver.cutBoth(a, c);
        b.ceiling().setDelay(20 * MILLI);
        a.pushClock(MINUTE_MILLIS);
        a.requestClosing(a.clock().now());
        driver.run(0.001);
        driver.cut(a, b);
        takeOverAndAppend(c);
        driver.run(0.05);
    }

    private void powerCutDuringSave() {
        b.ceiling().setDelay(100 * MILLI);
        driver.cutBoth(a, c);
        a.pushClock(MINUTE_MILLIS);
        tryToClose(a);
        continueWithoutClocks();
    }

    /// The time is closed without a second request.
    private void overlappingSaves() {
        driver.crash(c);
        takeOverAndAppend(b);
        a.ceiling().setDelay(100 * MILLI);
        tryToClose(b);
        takeOverAndAppend(a);
        a.pushClock(MINUTE_MILLIS);
        close(a);
    }

    private void onlyTheCeilingKnows() {
        driver.cutBoth(a, c);
        a.pushClock(MINUTE_MILLIS);
        close(a);
        continueWithoutClocks();
    }

    /// B inherits X without knowing that it is confirmed. C grants a horizon at once, but
    /// acknowledges the epoch start late.
    private void inheritedTail() {
        driver.cut(b, a);
        driver.cutBoth(a, c);
        driver.append(a, driver.operation("x"));
        driver.run(0.01);
        driver.crash(a);
        driver.hold(b, c, ReplicateWrite.class, 50 * MILLI);
        driver.forceTakeover(b);
        driver.await("takeover", 5, () -> driver.coordinates(b));
        close(b);
        driver.run(0.1);
    }

    /// A and B grant a horizon while all wall clocks are an hour ahead, so that it outlasts the
    /// readmission of B. C never hears of it.
    private void horizonOutlivesDisk() {
        long early = a.clock().now();
        driver.hold(a, c, HorizonRequest.class, FOREVER);
        jumpWalls(HOUR_MILLIS);
        b.ceiling().setDelay(2_000 * MILLI);
        a.requestClosing(early);
        driver.run(0.01);
        jumpWalls(-HOUR_MILLIS);
        driver.await("closed time", 5, () -> a.closed(PARTITION) != null);
        replaceDisk(b);
        driver.isolate(a);
        a.pushClock(MINUTE_MILLIS);
        tryToClose(a);
        takeOverAndAppend(b);
    }

    /// Only the configuration that readmits B tells B and C of the closed time.
    private void closedTimeOutlivesDisk() {
        driver.hold(a, c, HorizonRequest.class, FOREVER);
        a.pushClock(MINUTE_MILLIS);
        close(a);
        replaceDisk(b);
        continueWithoutClocks();
    }

    private static void upgrade(ScenarioDriver driver) {
        List<SimNode> nodes = driver.cluster().nodes();
        nodes.forEach(node -> node.installOld(Protocol.COMMIT_TIMES - 1));
        driver.orderedReaders().start(0);
        SimNode coordinator = driver.startAll();
        driver.run(0.5);
        coordinator.requestClosing(coordinator.clock().now());
        driver.run(0.1);
        driver.appendAcknowledged(coordinator);
        OldLogScenarios.stopAndUpgrade(driver);
        driver.startAll();
        OldLogScenarios.appendAfterTakeover(driver);
    }

    // ---- steps ----

    private void jumpWalls(long millis) {
        cluster.nodes().forEach(node -> node.wall().jump(millis));
        driver.run(0.5);
    }

    private void replaceDisk(SimNode node) {
        driver.wipe(node);
        driver.start(node);
        driver.await("readmission", 30, () -> driver.isVoter(node));
        driver.run(0.5);
    }

    /// A fails for good, and the others forget their clocks in a restart.
    private void continueWithoutClocks() {
        cluster.nodes().forEach(driver::losePower);
        driver.start(b);
        driver.start(c);
        append(driver.awaitCoordinator(), PARTITION);
    }

    /// {@return the results of a transaction over the keys X and Y, of which Y decides}
    private Map<String, AppendResult.Appended> commitAcrossKeys(SimNode node) {
        SimTransactions transactions = cluster.transactions();
        CheckedTransaction transaction =
                transactions.create(
                        List.of(
                                transactions.part(TransactionScenarios.X, true),
                                transactions.part(TransactionScenarios.Y, true)));
        Map<String, AppendResult.Appended> results = new TreeMap<>();
        transactions.start(
                node,
                transaction,
                5_000 * MILLI,
                result -> {
                    if (result
                            instanceof
                            TransactionResult.Committed(Map<String, AppendResult.Appended> byKey)) {
                        results.putAll(byKey);
                    }
                });
        driver.await("the commit", 10, () -> !results.isEmpty());
        return results;
    }

    private void takeOverAndAppend(SimNode node) {
        driver.forceTakeover(node);
        driver.await("takeover", 5, () -> driver.coordinates(node));
        append(node, PARTITION);
    }

    private void close(SimNode reader) {
        long time = reader.clock().now();
        reader.requestClosing(time);
        driver.await(
                "closed time",
                1,
                () -> {
                    ClosedTime closed = reader.closed(PARTITION);
                    return closed != null && closed.time() >= time;
                });
    }

    private void tryToClose(SimNode reader) {
        reader.requestClosing(reader.clock().now());
        driver.run(0.01);
    }

    private void append(SimNode node, PartitionId partition) {
        Operation operation = driver.operation(partition, "s");
        driver.append(node, operation);
        driver.await("acknowledgement", 10, operation::isAcknowledged);
    }
}
