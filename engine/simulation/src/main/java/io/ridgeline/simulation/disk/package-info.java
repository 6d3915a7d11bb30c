/// A simulated disk, which distinguishes durable data from the page cache; a model of a storage
/// plugin on it; and wrappers that check a real one.
@NullMarked
package io.ridgeline.simulation.disk;

import org.jspecify.annotations.NullMarked;
