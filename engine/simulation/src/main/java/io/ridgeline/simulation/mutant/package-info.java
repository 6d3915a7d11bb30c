/// Builds engines that break one rule each, from patches, and runs the simulator with them.
@NullMarked
package io.ridgeline.simulation.mutant;

import org.jspecify.annotations.NullMarked;
