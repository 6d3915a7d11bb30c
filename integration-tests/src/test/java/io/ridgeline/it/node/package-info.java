/// The start, the configuration and the shutdown of a node, and its plugins.
@NullMarked
package io.ridgeline.it.node;

import org.jspecify.annotations.NullMarked;
