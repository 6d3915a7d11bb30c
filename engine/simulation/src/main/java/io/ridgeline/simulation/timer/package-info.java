/// Runs the engine's schedulers of timers on the simulated cluster, and checks rules J.
@NullMarked
package io.ridgeline.simulation.timer;

import org.jspecify.annotations.NullMarked;
