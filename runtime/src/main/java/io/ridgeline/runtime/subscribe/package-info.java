/// Subscriptions: the existing events, then new ones as they are confirmed.
@NullMarked
package io.ridgeline.runtime.subscribe;

import org.jspecify.annotations.NullMarked;
