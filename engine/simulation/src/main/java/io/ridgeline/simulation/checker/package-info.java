/// The oracle: derives the true state of a cluster from its disks, and compares it with everything
/// that nodes say.
@NullMarked
package io.ridgeline.simulation.checker;

import org.jspecify.annotations.NullMarked;
