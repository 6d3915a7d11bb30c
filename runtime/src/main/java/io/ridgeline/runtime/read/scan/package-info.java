/// Scans of events: a stream, a key or a partition through its splits, or several partitions
/// merged.
@NullMarked
package io.ridgeline.runtime.read.scan;

import org.jspecify.annotations.NullMarked;
