/// Serves the persistent subscriptions of KurrentDB as consumer groups.
@NullMarked
package io.ridgeline.kurrentdb.persistent;

import org.jspecify.annotations.NullMarked;
