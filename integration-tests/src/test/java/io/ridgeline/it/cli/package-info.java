/// The `ridgeline` command: its output, its errors and its imports.
@NullMarked
package io.ridgeline.it.cli;

import org.jspecify.annotations.NullMarked;
