/// Wires the features of a node together, and starts and stops them.
@NullMarked
package io.ridgeline.runtime.node;

import org.jspecify.annotations.NullMarked;
