/// A simulated network, which can lose, delay, repeat, reorder and hold messages, and cut links.
@NullMarked
package io.ridgeline.simulation.network;

import org.jspecify.annotations.NullMarked;
