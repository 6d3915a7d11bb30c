/// Tells clients which nodes exist, and what they offer.
@NullMarked
package io.ridgeline.kurrentdb.discovery;

import org.jspecify.annotations.NullMarked;
