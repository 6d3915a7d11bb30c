/// Two-phase commits over several partition keys: their driver, and the participant and the locks
/// in each partition.
@NullMarked
package io.ridgeline.engine.transaction;

import org.jspecify.annotations.NullMarked;
