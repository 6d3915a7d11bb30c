/// The soak test: one cluster runs for hours with all features in use, while faults occur.
@NullMarked
package io.ridgeline.it.soak;

import org.jspecify.annotations.NullMarked;
