/// Merges the events of several partitions into the cluster order, for readers.
@NullMarked
package io.ridgeline.engine.order;

import org.jspecify.annotations.NullMarked;
