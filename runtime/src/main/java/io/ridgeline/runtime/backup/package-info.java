/// The time marks of a node, and the requests of a restore.
@NullMarked
package io.ridgeline.runtime.backup;

import org.jspecify.annotations.NullMarked;
