/// Parses append requests into transactions, and writes their responses.
@NullMarked
package io.ridgeline.runtime.append.message;

import org.jspecify.annotations.NullMarked;
