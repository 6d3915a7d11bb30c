/// Tests of the Java client's public API.
@NullMarked
package io.ridgeline.client;

import org.jspecify.annotations.NullMarked;
