/// Reads and writes protobuf bytes, without intermediate objects.
@NullMarked
package io.ridgeline.runtime.wire;

import org.jspecify.annotations.NullMarked;
