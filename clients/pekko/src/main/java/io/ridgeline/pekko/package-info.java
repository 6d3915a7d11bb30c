/// A journal, a snapshot store and queries for Pekko Persistence. `reference.conf` describes their
/// settings.
@NullMarked
package io.ridgeline.pekko;

import org.jspecify.annotations.NullMarked;
