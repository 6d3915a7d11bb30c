/// The commands for operators. They parse and print; the module `admin` runs the operations.
@NullMarked
package io.ridgeline.cli.cluster;

import org.jspecify.annotations.NullMarked;
