/// The terminal, and the tables, progress and errors that commands print on it.
@NullMarked
package io.ridgeline.cli.output;

import org.jspecify.annotations.NullMarked;
