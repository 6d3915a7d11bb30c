/// The schema registry, and the validation of appended events (decision 56).
@NullMarked
package io.ridgeline.runtime.schema;

import org.jspecify.annotations.NullMarked;
