/// Stores the events and snapshots of Axon Framework 4 in Ridgeline.
@NullMarked
package io.ridgeline.axon4;

import org.jspecify.annotations.NullMarked;
