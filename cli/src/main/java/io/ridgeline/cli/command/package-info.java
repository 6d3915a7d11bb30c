/// The base classes of commands, their shared options, and one reader for each kind of value.
@NullMarked
package io.ridgeline.cli.command;

import org.jspecify.annotations.NullMarked;
