/// Stores the events of Axon Framework 5 in Ridgeline, with dynamic consistency boundaries.
@NullMarked
package io.ridgeline.axon5;

import org.jspecify.annotations.NullMarked;
