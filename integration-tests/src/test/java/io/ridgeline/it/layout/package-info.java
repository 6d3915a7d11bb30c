/// Partitions that move, split and merge.
@NullMarked
package io.ridgeline.it.layout;

import org.jspecify.annotations.NullMarked;
