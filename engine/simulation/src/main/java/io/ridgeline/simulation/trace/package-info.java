/// The trace of a run, its output formats, and counters of events.
@NullMarked
package io.ridgeline.simulation.trace;

import org.jspecify.annotations.NullMarked;
