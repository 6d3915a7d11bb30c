/// Tests of erased entries.
@NullMarked
package io.ridgeline.spi.storage;

import org.jspecify.annotations.NullMarked;
