/// Moves through the events of a partition, a key or a stream.
@NullMarked
package io.ridgeline.runtime.read.cursor;

import org.jspecify.annotations.NullMarked;
