/// Invalid input that normal clients would not send.
@NullMarked
package io.ridgeline.it.wire;

import org.jspecify.annotations.NullMarked;
