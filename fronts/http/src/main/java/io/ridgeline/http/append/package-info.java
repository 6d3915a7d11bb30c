/// Requests that write: appends, transactions, trims and stream metadata.
@NullMarked
package io.ridgeline.http.append;

import org.jspecify.annotations.NullMarked;
