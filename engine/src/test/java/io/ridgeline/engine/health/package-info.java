/// Tests of the diagnosis of hosts.
@NullMarked
package io.ridgeline.engine.health;

import org.jspecify.annotations.NullMarked;
