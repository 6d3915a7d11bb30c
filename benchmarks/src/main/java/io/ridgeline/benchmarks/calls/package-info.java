/// Clients that make one call for each request, with a connection for each caller, as programs in
/// other languages do.
@NullMarked
package io.ridgeline.benchmarks.calls;

import org.jspecify.annotations.NullMarked;
