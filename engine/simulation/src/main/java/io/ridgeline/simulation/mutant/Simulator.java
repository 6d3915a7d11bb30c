package io.ridgeline.simulation.mutant;

import java.io.PrintStream;

/// The simulator with one build of the engine.
///
/// A patched engine comes with its own copy of all simulator classes except those in this package,
/// so this interface may only use types of this package and of the JDK.
public interface Simulator {

    /// The result of a run.
    ///
    /// @param steps the number of simulated events
    /// @param violation the name of the broken promise; empty if none was broken
    record Outcome(long steps, String violation) {}

    /// {@return the result of a scenario}
    Outcome runScenario(String name);

    /// {@return the result of a random run}
    Outcome runSeed(long seed);

    /// Runs the command line of `engine/simulation/run`.
    ///
    /// @return the exit code
    int main(String[] arguments, PrintStream out, PrintStream err) throws InterruptedException;
}
