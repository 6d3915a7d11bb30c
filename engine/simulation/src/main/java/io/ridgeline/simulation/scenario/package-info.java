/// Hand-written scenarios, each for one or more rules of the protocol. They find mutants that
/// random runs miss.
@NullMarked
package io.ridgeline.simulation.scenario;

import org.jspecify.annotations.NullMarked;
