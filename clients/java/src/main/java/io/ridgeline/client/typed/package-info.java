/// Typed events: the records of a sealed interface, stored as JSON through Jackson. Start at
/// [TypedClient].
@NullMarked
package io.ridgeline.client.typed;

import org.jspecify.annotations.NullMarked;
