/// Measures the phases of a write, and turns them into spans.
@NullMarked
package io.ridgeline.runtime.trace;

import org.jspecify.annotations.NullMarked;
