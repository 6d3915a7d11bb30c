/// Tests of typed events.
@NullMarked
package io.ridgeline.client.typed;

import org.jspecify.annotations.NullMarked;
