/// The work outside of syncs: writing confirmed events, purging trimmed ones, destroying erased
/// content, and freeing space.
@NullMarked
package io.ridgeline.storage.postgres.background;

import org.jspecify.annotations.NullMarked;
