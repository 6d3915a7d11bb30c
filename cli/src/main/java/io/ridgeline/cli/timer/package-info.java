/// The commands for timers.
@NullMarked
package io.ridgeline.cli.timer;

import org.jspecify.annotations.NullMarked;
