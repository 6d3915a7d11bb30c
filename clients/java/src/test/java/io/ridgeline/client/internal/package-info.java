/// Tests of the client's internal classes.
@NullMarked
package io.ridgeline.client.internal;

import org.jspecify.annotations.NullMarked;
