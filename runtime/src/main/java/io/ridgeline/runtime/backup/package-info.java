/// The calls of backups and restores, and the time marks for restores to a point in time.
@NullMarked
package io.ridgeline.runtime.backup;

import org.jspecify.annotations.NullMarked;
