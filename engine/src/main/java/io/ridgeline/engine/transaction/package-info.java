/// Drives transactions over several partition keys, by sending their steps to the shards.
@NullMarked
package io.ridgeline.engine.transaction;

import org.jspecify.annotations.NullMarked;
