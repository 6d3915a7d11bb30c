/// The values and messages of consumer groups (rules G1 to G16), which run beside the replication.
@NullMarked
package io.ridgeline.engine.group;

import org.jspecify.annotations.NullMarked;
