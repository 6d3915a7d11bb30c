/// A simulated cluster that runs the real engine in virtual time, the faults injected into it, and
/// the checks for progress.
@NullMarked
package io.ridgeline.simulation.cluster;

import org.jspecify.annotations.NullMarked;
