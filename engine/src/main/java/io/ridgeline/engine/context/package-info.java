/// The surroundings of the engine: the ports to the runtime, the events that it reports, and the
/// services of a shard for its replicas.
@NullMarked
package io.ridgeline.engine.context;

import org.jspecify.annotations.NullMarked;
