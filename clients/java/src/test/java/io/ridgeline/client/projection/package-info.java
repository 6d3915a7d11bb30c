/// Tests of projections that need no database.
@NullMarked
package io.ridgeline.client.projection;

import org.jspecify.annotations.NullMarked;
