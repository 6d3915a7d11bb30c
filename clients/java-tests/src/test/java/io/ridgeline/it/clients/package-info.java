/// The Java client: commands, snapshots and typed events.
@NullMarked
package io.ridgeline.it.clients;

import org.jspecify.annotations.NullMarked;
