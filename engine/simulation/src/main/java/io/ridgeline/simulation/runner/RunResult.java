package io.ridgeline.simulation.runner;

import io.ridgeline.simulation.plan.SimPlan;
import io.ridgeline.simulation.trace.Coverage;
import io.ridgeline.simulation.trace.Trace;
import org.jspecify.annotations.Nullable;

/// The result of a run.
///
/// @param simulatedNanos the virtual time at its end
/// @param steps the number of events
/// @param hash the hash over the trace, which identifies the run
/// @param failure the violation or exception that ended the run, or null
public record RunResult(
        SimPlan plan,
        long simulatedNanos,
        long steps,
        long hash,
        Coverage coverage,
        Trace trace,
        @Nullable Throwable failure) {}
