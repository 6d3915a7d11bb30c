/// Runs the programs that benchmarks measure.
@NullMarked
package io.ridgeline.benchmarks.process;

import org.jspecify.annotations.NullMarked;
