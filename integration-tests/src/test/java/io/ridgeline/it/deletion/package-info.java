/// Erasure and retention.
@NullMarked
package io.ridgeline.it.deletion;

import org.jspecify.annotations.NullMarked;
