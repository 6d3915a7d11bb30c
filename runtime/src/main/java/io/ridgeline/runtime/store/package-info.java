/// The door through which all fronts append and read.
@NullMarked
package io.ridgeline.runtime.store;

import org.jspecify.annotations.NullMarked;
