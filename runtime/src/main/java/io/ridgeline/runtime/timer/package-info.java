/// Timers: fires those of the partitions that this node coordinates, and answers the commands of
/// operators (decision 76).
@NullMarked
package io.ridgeline.runtime.timer;

import org.jspecify.annotations.NullMarked;
