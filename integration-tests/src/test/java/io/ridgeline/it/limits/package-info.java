/// Invalid and oversized requests, and the memory of a node under load.
@NullMarked
package io.ridgeline.it.limits;

import org.jspecify.annotations.NullMarked;
