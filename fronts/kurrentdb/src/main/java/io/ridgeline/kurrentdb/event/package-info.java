/// Translates names, ids, events and filters between the two protocols.
@NullMarked
package io.ridgeline.kurrentdb.event;

import org.jspecify.annotations.NullMarked;
