/// Reads and catch-up subscriptions.
@NullMarked
package io.ridgeline.kurrentdb.read;

import org.jspecify.annotations.NullMarked;
