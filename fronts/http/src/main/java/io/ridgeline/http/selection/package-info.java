/// The values with which requests select streams, events and places.
@NullMarked
package io.ridgeline.http.selection;

import org.jspecify.annotations.NullMarked;
