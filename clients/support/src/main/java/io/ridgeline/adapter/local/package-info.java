/// Runs Ridgeline as local processes, for development and tests without Docker.
@NullMarked
package io.ridgeline.adapter.local;

import org.jspecify.annotations.NullMarked;
