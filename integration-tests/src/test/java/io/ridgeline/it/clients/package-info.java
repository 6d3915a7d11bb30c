/// Releases of applications side by side, and the examples for other languages.
@NullMarked
package io.ridgeline.it.clients;

import org.jspecify.annotations.NullMarked;
