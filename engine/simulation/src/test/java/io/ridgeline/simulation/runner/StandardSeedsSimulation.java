package io.ridgeline.simulation.runner;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the standard seeds, from 1 on. `-Dsimulation.seeds=N` sets their number, and
/// `-Dsimulation.from=M` the first one. `engine/simulation/run` runs any number of seeds on the
/// command line.
class StandardSeedsSimulation {
    private static final long SEEDS = Long.getLong("simulation.seeds", RequiredCoverage.SEEDS);
    private static final long FILE_SEEDS = Math.max(1, SEEDS / 20);
    private static final long QUICK_SEEDS = 150;
    private static final long FROM = Long.getLong("simulation.from", 1);
    private static final int JOBS = Runtime.getRuntime().availableProcessors();

    private final List<String> failures = new ArrayList<>();

    private SeedRunner run(boolean file, long seeds) throws InterruptedException {
        SeedRunner runner =
                new SeedRunner(
                        file,
                        result ->
                                failures.add(
                                        "seed " + result.plan().seed() + ": " + result.failure()));
        runner.run(FROM, JOBS, () -> runner.seeds() >= seeds);
        return runner;
    }

    @Test
    void theFirstOnesBreakNoPromise() throws InterruptedException {
        run(false, QUICK_SEEDS);

        assertThat(failures).isEmpty();
    }

    @Test
    @Tag("ci")
    void breakNoPromiseAndCoverAllEvents() throws InterruptedException {
        SeedRunner runner = run(false, SEEDS);

        assertThat(failures).isEmpty();
        if (SEEDS >= RequiredCoverage.SEEDS) {
            assertThat(RequiredCoverage.missing(runner.coverage(), 1)).isEmpty();
        }
    }

    @Test
    void breakNoPromiseWithTheStoragePlugin() throws InterruptedException {
        run(true, FILE_SEEDS);

        assertThat(failures).isEmpty();
    }
}
