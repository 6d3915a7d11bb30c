package io.ridgeline.simulation.scenario;

import static io.ridgeline.simulation.scenario.ScenarioDriver.PARTITION;
import static io.ridgeline.simulation.scenario.ScenarioDriver.require;

import io.ridgeline.engine.message.FromCoordinator;
import io.ridgeline.engine.message.ToCoordinator;
import io.ridgeline.engine.request.AppendResult;
import io.ridgeline.engine.request.QueryCondition;
import io.ridgeline.simulation.checker.Operation;
import io.ridgeline.simulation.client.EraserClient;
import io.ridgeline.simulation.client.QueryClient;
import io.ridgeline.simulation.cluster.SimNode;
import io.ridgeline.spi.event.Query;
import io.ridgeline.spi.event.StreamKey;
import io.ridgeline.spi.event.Tag;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Scenarios with erasures. Those with transactions over several keys are in
/// [TransactionScenarios].
final class ErasureScenarios {
    private final ScenarioDriver driver;
    private final EraserClient eraser;
    private final SimNode a;
    private final SimNode b;
    private final SimNode c;

    /// The partition begins with one event.
    private ErasureScenarios(ScenarioDriver driver) {
        this.driver = driver;
        this.eraser = driver.eraser();
        a = driver.startUpgraded();
        b = driver.otherThan(a);
        c = driver.otherThan(a, b);
    }

    static List<Scenario> all() {
        return List.of(
                scenario(
                        "Z1: an erasure is discarded",
                        ErasureScenarios::discarded,
                        "ERASURE_COUNTS_WHEN_CONFIRMED",
                        "ERASURE_FOLLOWS_TRUNCATION"),
                scenario(
                        "Z2: replicas restart and catch up after an erasure",
                        ErasureScenarios::restarts,
                        "ERASURE_HIDES_AT_ONCE",
                        "ERASURES_LOADED",
                        "ERASURE_REACHES_STORAGE"),
                scenario(
                        "Z3: an erasure arrives after a recovery",
                        ErasureScenarios::afterRecovery,
                        "ERASURE_IN_SAME_HISTORY"),
                scenario(
                        "Z6: two nodes erase at once", ErasureScenarios::race, "ERASURES_NUMBERED"),
                scenario(
                        "Z7: an erasure is damaged",
                        ErasureScenarios::damaged,
                        "REPAIRED_ERASURE_COUNTS"),
                scenario(
                        "Z8: a condition follows an erasure through a takeover",
                        ErasureScenarios::condition,
                        "CONDITIONS_SEE_ERASURES"));
    }

    private static Scenario scenario(
            String name, Consumer<ErasureScenarios> script, String... rules) {
        return new Scenario(
                name,
                List.of(rules),
                new Scenario.Setup(3),
                driver -> script.accept(new ErasureScenarios(driver)));
    }

    private Operation erasure(SimNode node, long sequence) {
        return eraser.erasure(node, PARTITION, false, sequence);
    }

    private void expect(Class<? extends AppendResult> type, SimNode node, Operation operation) {
        AtomicReference<@Nullable AppendResult> answer = driver.append(node, operation);
        driver.await("answer", 5, () -> !operation.results().isEmpty());
        driver.run(0.01);
        require(
                type.isInstance(operation.results().getFirst()),
                "requests get the right answer",
                answer + " instead of " + type.getSimpleName());
    }

    private void readEverywhere(double seconds) {
        for (int step = 0; step < seconds * 200; step++) {
            driver.cluster().nodes().forEach(node -> eraser.requireHidden(node, PARTITION));
            driver.run(0.005);
        }
    }

    private void discarded() {
        driver.isolate(a);
        driver.append(a, erasure(a, 0));
        readEverywhere(0.1);
        driver.forceTakeover(b);
        driver.run(0.5);
        driver.appendAcknowledged(b);
        driver.heal();
        readEverywhere(3);
    }

    private void restarts() {
        Operation first = driver.appendAcknowledged(a);
        driver.run(0.1);
        driver.wipe(c);
        expect(AppendResult.Appended.class, b, erasure(b, 1));
        readEverywhere(2);
        driver.crash(b);
        driver.start(b);
        driver.start(c);
        readEverywhere(3);
        driver.await("readmission", 30, () -> driver.isVoter(c));
        driver.forceTakeover(c);
        driver.run(0.5);
        driver.append(c, first);
        driver.run(0.5);
        require(
                first.results().getLast() instanceof AppendResult.Appended,
                "a repeat gets the first result",
                first.results().toString());
    }

    /// The erasure names an event that the recovery gives up. Another one gets its sequence.
    private void afterRecovery() {
        driver.isolate(c);
        driver.appendAcknowledged(a);
        driver.run(0.1);
        Operation late = erasure(a, 1);
        driver.wipe(a);
        driver.wipe(b);
        RecoveryScenarios.continueWith(driver, c);
        expect(AppendResult.PositionInvalid.class, c, late);
    }

    private void race() {
        Operation second = erasure(b, 0);
        expect(AppendResult.Appended.class, a, erasure(a, 0));
        expect(AppendResult.PositionInvalid.class, b, second);
    }

    private void damaged() {
        Operation erasure = erasure(a, 0);
        expect(AppendResult.Appended.class, a, erasure);
        driver.appendAcknowledged(a);
        driver.run(2);
        long index = Objects.requireNonNull(erasure.chosen()).index();
        // Only some disks notice damage at the start.
        for (SimNode node : List.of(b, c)) {
            node.storage().close();
            driver.crash(node);
            double place = (index - 0.5) / node.storage().savedWatermark(PARTITION);
            require(
                    node.storage().damage(PARTITION, place, true) == index,
                    "scenarios make progress",
                    "another entry was damaged");
            driver.isolate(node);
            driver.start(node);
            readEverywhere(1);
            driver.heal();
            readEverywhere(3);
        }
    }

    /// B takes over before it hears that the erasure is confirmed.
    private void condition() {
        QueryClient client = driver.queryClient();
        StreamKey stream = new StreamKey("emails", "user");
        List<Tag> email = List.of(new Tag("email", "a"));
        QueryCondition isFree =
                new QueryCondition(new Query(List.of(new Query.Item(List.of(), email))), null);
        expect(
                AppendResult.Appended.class,
                a,
                client.append(PARTITION, stream, "registered", email, isFree));
        Operation erasure = erasure(a, 1);
        driver.hold(a, null, FromCoordinator.ConfirmTransaction.class, ScenarioDriver.FOREVER);
        driver.append(a, erasure);
        driver.await("acknowledgement", 1, erasure::isAcknowledged);
        driver.crash(a);
        driver.hold(c, b, ToCoordinator.ReplicateWriteAck.class, 200_000_000);
        driver.forceTakeover(b);
        driver.await("takeover", 1, () -> driver.coordinates(b));
        expect(
                AppendResult.Appended.class,
                b,
                client.append(PARTITION, stream, "registered", email, isFree));
    }
}
