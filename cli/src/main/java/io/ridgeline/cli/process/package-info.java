/// The commands for processes.
@NullMarked
package io.ridgeline.cli.process;

import org.jspecify.annotations.NullMarked;
