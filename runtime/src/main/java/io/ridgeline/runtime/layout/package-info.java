/// Changes of the layout: planning them, storing and spreading the result, and their progress.
@NullMarked
package io.ridgeline.runtime.layout;

import org.jspecify.annotations.NullMarked;
