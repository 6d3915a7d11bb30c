/// The requests that erase events, and that return the receipt.
@NullMarked
package io.ridgeline.http.erasure;

import org.jspecify.annotations.NullMarked;
