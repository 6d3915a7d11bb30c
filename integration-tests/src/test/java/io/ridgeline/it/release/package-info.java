/// Tests what users get from `dist/build`: the Java libraries, the site and the tutorial.
@NullMarked
package io.ridgeline.it.release;

import org.jspecify.annotations.NullMarked;
