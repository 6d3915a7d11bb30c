/// Measures this host for the engine's `HostMonitor`, and tells the node when a host falls sick or
/// recovers.
@NullMarked
package io.ridgeline.runtime.health;

import org.jspecify.annotations.NullMarked;
