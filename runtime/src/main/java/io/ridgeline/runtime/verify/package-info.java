/// Verifies the replicas of a running node, on request and continuously (R-RC-3).
@NullMarked
package io.ridgeline.runtime.verify;

import org.jspecify.annotations.NullMarked;
