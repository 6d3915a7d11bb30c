/// The plan of a run: sizes, rates and faults, as plain values that the shrinker can reduce.
@NullMarked
package io.ridgeline.simulation.plan;

import org.jspecify.annotations.NullMarked;
