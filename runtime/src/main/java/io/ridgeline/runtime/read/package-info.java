/// Reads: confirmed events, sent page by page as fast as clients read them.
@NullMarked
package io.ridgeline.runtime.read;

import org.jspecify.annotations.NullMarked;
