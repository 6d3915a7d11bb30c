package io.ridgeline.simulation.runner;

import io.ridgeline.simulation.mutant.Simulator;
import io.ridgeline.simulation.mutant.Simulator.Outcome;
import io.ridgeline.simulation.scenario.Scenario;
import io.ridgeline.simulation.scenario.Scenarios;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Looks for a run that finds each mutant: first the scenarios for its rule, then random runs.
///
/// @param seedsMax the number of seeds after which a mutant counts as missed
public record MutantRunner(int seedsMax, Consumer<Verdict> onVerdict) {
    /// The result for a mutant.
    ///
    /// @param by the seed or scenario that found it; empty if none did
    /// @param seeds the number of seeds that were run
    /// @param steps the number of simulated events until it was found
    /// @param promise the promise that it broke
    public record Verdict(
            String mutant, boolean killed, String by, int seeds, long steps, String promise) {}

    /// {@return whether all mutants were found}
    ///
    /// @param jobs the number of threads
    public boolean run(List<Mutant> mutants, int jobs) throws InterruptedException {
        ConcurrentLinkedQueue<Mutant> waiting = new ConcurrentLinkedQueue<>(mutants);
        AtomicBoolean all = new AtomicBoolean(true);
        Thread[] threads = new Thread[jobs];
        for (int i = 0; i < jobs; i++) {
            threads[i] =
                    new Thread(
                            () -> {
                                @Nullable Mutant mutant = waiting.poll();
                                while (mutant != null) {
                                    Verdict verdict = judge(mutant);
                                    synchronized (this) {
                                        onVerdict.accept(verdict);
                                    }
                                    if (!verdict.killed()) {
                                        all.set(false);
                                    }
                                    mutant = waiting.poll();
                                }
                            },
                            "mutants-" + i);
            threads[i].start();
        }
        for (Thread thread : threads) {
            thread.join();
        }
        return all.get();
    }

    /// {@return the result for a mutant}
    public Verdict judge(Mutant mutant) {
        Simulator simulator = mutant.simulator();
        long steps = 0;
        for (Scenario scenario : Scenarios.of(mutant.name())) {
            Outcome outcome = simulator.runScenario(scenario.name());
            steps += outcome.steps();
            if (!outcome.violation().isEmpty()) {
                return new Verdict(
                        mutant.name(), true, scenario.name(), 0, steps, outcome.violation());
            }
        }
        for (int seed = 1; seed <= seedsMax; seed++) {
            Outcome outcome = simulator.runSeed(seed);
            steps += outcome.steps();
            if (!outcome.violation().isEmpty()) {
                return new Verdict(
                        mutant.name(), true, "seed " + seed, seed, steps, outcome.violation());
            }
        }
        return new Verdict(mutant.name(), false, "", seedsMax, steps, "");
    }
}
