/// Process managers: aggregates that decide on the events of other streams, and on their own
/// timers. Start at [ProcessDefinition].
@NullMarked
package io.ridgeline.client.process;

import org.jspecify.annotations.NullMarked;
