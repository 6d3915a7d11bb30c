/// Measures the latency of an application while one of three hosts is sick.
@NullMarked
package io.ridgeline.benchmarks.faults;

import org.jspecify.annotations.NullMarked;
