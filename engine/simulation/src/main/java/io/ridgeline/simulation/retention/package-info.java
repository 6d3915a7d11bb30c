/// Runs the engine's retention against a plain model, while rules, metadata, groups and clocks
/// change under it.
@NullMarked
package io.ridgeline.simulation.retention;

import org.jspecify.annotations.NullMarked;
