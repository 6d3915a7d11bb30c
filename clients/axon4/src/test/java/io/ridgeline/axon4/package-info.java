/// Axon's official suite, further tests of the engine, and the migration of the example.
@NullMarked
package io.ridgeline.axon4;

import org.jspecify.annotations.NullMarked;
