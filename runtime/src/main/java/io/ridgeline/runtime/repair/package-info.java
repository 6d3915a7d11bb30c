/// Verifies and repairs replicas: continuously (R-RC-3), on request, and while the node is stopped.
@NullMarked
package io.ridgeline.runtime.repair;

import org.jspecify.annotations.NullMarked;
