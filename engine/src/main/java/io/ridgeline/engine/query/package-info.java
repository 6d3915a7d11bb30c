/// Finds the events that match a query, and hides trimmed and skipped ones, for readers and for
/// conditions.
@NullMarked
package io.ridgeline.engine.query;

import org.jspecify.annotations.NullMarked;
