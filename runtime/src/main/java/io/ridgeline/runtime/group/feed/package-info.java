/// Finds the events of consumer groups in the logs.
@NullMarked
package io.ridgeline.runtime.group.feed;

import org.jspecify.annotations.NullMarked;
