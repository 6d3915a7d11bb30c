/// The HTTP API, as programs and proxies use it.
@NullMarked
package io.ridgeline.it.http;

import org.jspecify.annotations.NullMarked;
