/// Virtual time and seeded randomness, the only sources of order in a simulation.
@NullMarked
package io.ridgeline.simulation.time;

import org.jspecify.annotations.NullMarked;
