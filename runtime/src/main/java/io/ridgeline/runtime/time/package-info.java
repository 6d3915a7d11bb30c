/// The node's part in the cluster order: its clock, its ceiling, and the readers that wait for
/// closed times.
@NullMarked
package io.ridgeline.runtime.time;

import org.jspecify.annotations.NullMarked;
