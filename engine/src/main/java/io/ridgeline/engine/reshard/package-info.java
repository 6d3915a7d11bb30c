/// Splits and merges: ends parents, bootstraps their children, and routes writes and trims between
/// them.
@NullMarked
package io.ridgeline.engine.reshard;

import org.jspecify.annotations.NullMarked;
