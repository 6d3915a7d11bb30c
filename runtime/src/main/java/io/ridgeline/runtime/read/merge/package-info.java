/// Reads several partitions in the cluster order, for reads and subscriptions.
@NullMarked
package io.ridgeline.runtime.read.merge;

import org.jspecify.annotations.NullMarked;
