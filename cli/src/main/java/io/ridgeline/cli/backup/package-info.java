/// Backups in a folder: writing, verifying and restoring them.
@NullMarked
package io.ridgeline.cli.backup;

import org.jspecify.annotations.NullMarked;
