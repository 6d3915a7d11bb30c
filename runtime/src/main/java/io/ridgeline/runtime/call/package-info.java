/// The plumbing of gRPC calls: their limits, threads and flow control.
@NullMarked
package io.ridgeline.runtime.call;

import org.jspecify.annotations.NullMarked;
