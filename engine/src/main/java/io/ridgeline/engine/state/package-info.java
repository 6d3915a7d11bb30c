/// The state of a partition as readers and operators see it.
@NullMarked
package io.ridgeline.engine.state;

import org.jspecify.annotations.NullMarked;
