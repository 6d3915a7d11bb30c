/// The delivery of events to one member of a consumer group, on the node that it is connected to.
@NullMarked
package io.ridgeline.engine.group.dispatch;

import org.jspecify.annotations.NullMarked;
