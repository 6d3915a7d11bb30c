/// The leader of all consumer groups: it assigns streams to members, and stores their progress.
@NullMarked
package io.ridgeline.engine.group.leader;

import org.jspecify.annotations.NullMarked;
