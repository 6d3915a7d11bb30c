/// Reads and subscriptions: their completeness, order and backpressure.
@NullMarked
package io.ridgeline.it.reads;

import org.jspecify.annotations.NullMarked;
