/// Parses the events and values that users write, for `import` and for the HTTP API.
@NullMarked
package io.ridgeline.input;

import org.jspecify.annotations.NullMarked;
