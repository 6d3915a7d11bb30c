/// Stores the rules of retention, and enforces them with trims.
@NullMarked
package io.ridgeline.runtime.retention;

import org.jspecify.annotations.NullMarked;
