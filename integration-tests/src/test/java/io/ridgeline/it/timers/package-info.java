/// Timers on real nodes.
@NullMarked
package io.ridgeline.it.timers;

import org.jspecify.annotations.NullMarked;
