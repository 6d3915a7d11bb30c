/// Contract tests for plugins. To test a plugin, extend the class for its contract. This module
/// also has test data, free ports and a fuzzer for other tests.
@NullMarked
package io.ridgeline.spi.tck;

import org.jspecify.annotations.NullMarked;
