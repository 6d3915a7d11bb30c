package io.ridgeline.benchmarks.comparison;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Measures the write path of three nodes against its targets. The sides of each ratio take turns,
/// so that other load on the machine affects both.
final class WritesTable {
    private static final int NODES = 3;
    private static final int MANY_CALLERS = 64;
    private static final int TRANSACTION_CALLERS = 16;
    private static final int TURNS = 3;

    /// The number of steps of the warm-up. The second step counts as the time after a start.
    private static final int WARM_UP_STEPS = 6;

    /// The warm-up of other systems before each of their turns.
    private static final int TURN_WARM_UP_SECONDS = 1;

    private final Path root;
    private final @Nullable Path previous;
    private final Path folder;
    private final int turnSeconds;
    private final Duration turn;
    private final Duration step;
    private final StringBuilder rows = new StringBuilder();

    /// @param root the checkout to measure
    /// @param previous a checkout of an earlier release; null to leave its row out
    /// @param folder an empty directory that the user `postgres` can access
    /// @param seconds twice the length of a turn
    /// @param warmUpSeconds the length of a step of the warm-up
    WritesTable(Path root, @Nullable Path previous, Path folder, int seconds, int warmUpSeconds) {
        this.root = root;
        this.previous = previous;
        this.folder = folder;
        this.turnSeconds = Math.max(1, seconds / 2);
        this.turn = Duration.ofSeconds(turnSeconds);
        this.step = Duration.ofSeconds(Math.max(1, warmUpSeconds));
    }

    /// Measures everything, which takes five minutes with the default times.
    ///
    /// @return the table in Markdown
    String measure() throws IOException {
        rows.append("| three nodes | Ridgeline | compared with | ratio | target |\n");
        rows.append("| --- | --- | --- | --- | --- |\n");
        try (RidgelineCluster cluster = start(root, "current");
                AppendLoad load = new AppendLoad(cluster)) {
            compareStart(load);
            if (previous != null) {
                compareCpu(load, previous);
            }
            compareWithBaseline(load);
            compareTransactions(load);
            compareSingleCaller(load);
        }
        return rows.toString();
    }

    private RidgelineCluster start(Path checkout, String name) throws IOException {
        return RidgelineCluster.trained(
                checkout, Files.createDirectory(folder.resolve(name)), NODES, turnSeconds);
    }

    /// {@return the results of the steps}
    private List<Measurement> warmUp(String name, AppendLoad load) throws IOException {
        List<Measurement> steps = new ArrayList<>();
        for (int i = 0; i < WARM_UP_STEPS; i++) {
            steps.add(load.append(MANY_CALLERS, step));
        }
        System.err.println("warm-up of " + name + ": " + steps);
        return steps;
    }

    private void compareStart(AppendLoad load) throws IOException {
        Measurement early = warmUp("Ridgeline", load).get(1);
        Measurement warm =
                Turns.take("warm", TURNS, _ -> load.append(MANY_CALLERS, turn)).getFirst();
        String name =
                "64 callers in seconds %d to %d after a start, to the warm rate"
                        .formatted(step.toSeconds(), 2 * step.toSeconds());
        addRates(name, early, warm, 0.85);
    }

    private void compareCpu(AppendLoad load, Path checkout) throws IOException {
        try (RidgelineCluster cluster = start(checkout, "previous");
                AppendLoad earlier = new AppendLoad(cluster)) {
            warmUp("the earlier release", earlier);
            List<Measurement> medians =
                    Turns.take(
                            "Ridgeline, the earlier release",
                            TURNS,
                            _ -> load.append(MANY_CALLERS, turn),
                            _ -> earlier.append(MANY_CALLERS, turn));
            // Seconds for 100,000 appends.
            double ours = 10 * medians.getFirst().cpuSeconds();
            double theirs = 10 * medians.getLast().cpuSeconds();
            rows.append(
                    "| CPU time for an append, 64 callers, to the earlier release | %.0f µs | %.0f µs | %.2f | at most 0.60 |%n"
                            .formatted(ours, theirs, ours / theirs));
        }
    }

    private void compareWithBaseline(AppendLoad load) throws IOException {
        try (Contender baseline = new BaselineCluster(folder, turnSeconds, TURN_WARM_UP_SECONDS)) {
            repeatForAStep(round -> baseline.append(MANY_CALLERS, round));
            List<Measurement> medians =
                    Turns.take(
                            "Ridgeline, baseline",
                            TURNS,
                            _ -> load.append(MANY_CALLERS, turn),
                            round -> baseline.append(MANY_CALLERS, round));
            addRates("64 callers, to the bare log", medians.getFirst(), medians.getLast(), 0.45);
        }
    }

    private void compareTransactions(AppendLoad load) throws IOException {
        load.appendAcross(TRANSACTION_CALLERS, step.multipliedBy(3));
        List<Measurement> medians =
                Turns.take(
                        "transactions, appends",
                        TURNS,
                        _ -> load.appendAcross(TRANSACTION_CALLERS, turn),
                        _ -> load.append(TRANSACTION_CALLERS, turn));
        addRates(
                "transactions over two keys, 16 callers, to plain appends",
                medians.getFirst(),
                medians.getLast(),
                0.22);
    }

    private void compareSingleCaller(AppendLoad load) throws IOException {
        try (Contender postgres = new PostgreSql(folder, true, turnSeconds);
                Contender redis = new Redis(folder, NODES, turnSeconds, TURN_WARM_UP_SECONDS)) {
            load.append(1, step);
            List<Measurement> medians =
                    Turns.take(
                            "Ridgeline, PostgreSQL, Redis",
                            TURNS,
                            _ -> load.append(1, turn),
                            round -> postgres.append(1, round),
                            round -> redis.append(1, round));
            addRates("1 caller, to PostgreSQL with a standby", medians.get(0), medians.get(1), 1);
            addRates("1 caller, to Redis with replicas", medians.get(0), medians.get(2), 1);
        }
    }

    private void repeatForAStep(Turns.Side side) throws IOException {
        long end = System.nanoTime() + step.toNanos();
        while (System.nanoTime() - end < 0) {
            side.measure(1);
        }
    }

    private void addRates(String name, Measurement ours, Measurement theirs, double target) {
        rows.append(
                "| %s | %,.0f/s | %,.0f/s | %.2f | %.2f |%n"
                        .formatted(
                                name,
                                ours.perSecond(),
                                theirs.perSecond(),
                                ours.perSecond() / theirs.perSecond(),
                                target));
    }
}
