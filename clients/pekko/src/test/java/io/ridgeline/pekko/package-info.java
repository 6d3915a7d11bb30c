/// Pekko's official suites, and further tests of the plugins.
@NullMarked
package io.ridgeline.pekko;

import org.jspecify.annotations.NullMarked;
