/// Parses the events and values that users write, for `import` and for the HTTP API.
@NullMarked
package io.ridgeline.admin.input;

import org.jspecify.annotations.NullMarked;
