/// The operations and faults, each of which changes both the cluster and the model.
@NullMarked
package io.ridgeline.it.modelbased.step;

import org.jspecify.annotations.NullMarked;
