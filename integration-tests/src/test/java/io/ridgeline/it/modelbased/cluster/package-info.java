/// The real nodes that are compared with the model.
@NullMarked
package io.ridgeline.it.modelbased.cluster;

import org.jspecify.annotations.NullMarked;
