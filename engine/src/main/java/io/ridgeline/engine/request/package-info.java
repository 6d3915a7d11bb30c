/// The requests of clients, appends and read indexes, with their conditions and results.
@NullMarked
package io.ridgeline.engine.request;

import org.jspecify.annotations.NullMarked;
