/// Tests of what the parts of a replica share.
@NullMarked
package io.ridgeline.engine.context;

import org.jspecify.annotations.NullMarked;
