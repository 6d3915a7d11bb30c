/// Members of consumer groups that fetch and acknowledge batches.
@NullMarked
package io.ridgeline.http.group;

import org.jspecify.annotations.NullMarked;
