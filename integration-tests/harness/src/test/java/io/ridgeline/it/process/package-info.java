/// Starts, controls and stops nodes and commands as separate processes.
@NullMarked
package io.ridgeline.it.process;

import org.jspecify.annotations.NullMarked;
