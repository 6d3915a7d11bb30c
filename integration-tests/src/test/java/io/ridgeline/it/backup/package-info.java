/// Backups in folders and in S3, and restores from them.
@NullMarked
package io.ridgeline.it.backup;

import org.jspecify.annotations.NullMarked;
