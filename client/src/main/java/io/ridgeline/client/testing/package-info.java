/// Tests of decisions that need no server.
@NullMarked
package io.ridgeline.client.testing;

import org.jspecify.annotations.NullMarked;
