/// Samples shared by the tests of the simulator.
@NullMarked
package io.ridgeline.simulation;

import org.jspecify.annotations.NullMarked;
