/// The example that combines commands, timers and processes.
@NullMarked
package io.ridgeline.it.workflows;

import org.jspecify.annotations.NullMarked;
