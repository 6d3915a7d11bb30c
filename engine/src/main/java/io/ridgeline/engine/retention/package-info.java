/// Decides which events retention deletes (rules K), from rules, stream metadata, consumer groups
/// and the time.
@NullMarked
package io.ridgeline.engine.retention;

import org.jspecify.annotations.NullMarked;
