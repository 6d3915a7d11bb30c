/// The HTTP API, as programs use it.
@NullMarked
package io.ridgeline.it.http;

import org.jspecify.annotations.NullMarked;
