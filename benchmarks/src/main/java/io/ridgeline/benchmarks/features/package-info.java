/// Times each feature through each interface, as a ratio to a baseline: `benchmarks/run
/// --features`.
@NullMarked
package io.ridgeline.benchmarks.features;

import org.jspecify.annotations.NullMarked;
