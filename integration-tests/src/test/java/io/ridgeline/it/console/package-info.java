/// The web console, in a real browser.
@NullMarked
package io.ridgeline.it.console;

import org.jspecify.annotations.NullMarked;
