/// Processes: aggregates whose commands are the events of other streams, and their own timers.
/// Start at [ProcessDefinition].
@NullMarked
package io.ridgeline.client.process;

import org.jspecify.annotations.NullMarked;
