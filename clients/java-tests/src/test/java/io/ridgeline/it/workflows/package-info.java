/// Commands with timers, processes, and the example that combines them.
@NullMarked
package io.ridgeline.it.workflows;

import org.jspecify.annotations.NullMarked;
