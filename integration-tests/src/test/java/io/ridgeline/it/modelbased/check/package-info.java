/// Comparisons of a cluster with the model. They change nothing.
@NullMarked
package io.ridgeline.it.modelbased.check;

import org.jspecify.annotations.NullMarked;
