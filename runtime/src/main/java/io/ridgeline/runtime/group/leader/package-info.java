/// Runs the leader of all consumer groups, on the node that coordinates their stream.
@NullMarked
package io.ridgeline.runtime.group.leader;

import org.jspecify.annotations.NullMarked;
