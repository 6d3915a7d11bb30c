/// Requests and responses: their syntax, their errors, and the limits on their memory and time.
@NullMarked
package io.ridgeline.http.exchange;

import org.jspecify.annotations.NullMarked;
