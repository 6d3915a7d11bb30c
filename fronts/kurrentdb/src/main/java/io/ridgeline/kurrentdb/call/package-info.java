/// A call of a KurrentDB client: its messages, its errors, and the calls that the node makes for
/// it.
@NullMarked
package io.ridgeline.kurrentdb.call;

import org.jspecify.annotations.NullMarked;
