/// The manual: its links, and the commands and examples in it.
@NullMarked
package io.ridgeline.it.docs;

import org.jspecify.annotations.NullMarked;
