/// Appends, stream metadata and deletes.
@NullMarked
package io.ridgeline.kurrentdb.write;

import org.jspecify.annotations.NullMarked;
