/// Notices calls that leave out the partition key of a stream.
@NullMarked
package io.ridgeline.runtime.read.keys;

import org.jspecify.annotations.NullMarked;
