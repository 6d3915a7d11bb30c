/// Writes the figures and charts of the manual's page on performance, from one run of the
/// benchmarks.
@NullMarked
package io.ridgeline.benchmarks.report;

import org.jspecify.annotations.NullMarked;
