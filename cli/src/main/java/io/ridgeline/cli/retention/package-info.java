/// The commands for the rules of retention.
@NullMarked
package io.ridgeline.cli.retention;

import org.jspecify.annotations.NullMarked;
