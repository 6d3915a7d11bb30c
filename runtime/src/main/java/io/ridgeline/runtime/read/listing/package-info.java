/// The list of streams.
@NullMarked
package io.ridgeline.runtime.read.listing;

import org.jspecify.annotations.NullMarked;
