/// One table of behaviour, and a driver for each front that it runs against.
@NullMarked
package io.ridgeline.it.fronts;

import org.jspecify.annotations.NullMarked;
