/// Axon's official suite, and further tests of the engine.
@NullMarked
package io.ridgeline.axon5;

import org.jspecify.annotations.NullMarked;
