/// Lets other protocols call the node's gRPC API within the process.
@NullMarked
package io.ridgeline.runtime.local;

import org.jspecify.annotations.NullMarked;
