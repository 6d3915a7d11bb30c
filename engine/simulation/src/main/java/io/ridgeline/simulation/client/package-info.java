/// Simulated clients, which check the answers that they receive.
@NullMarked
package io.ridgeline.simulation.client;

import org.jspecify.annotations.NullMarked;
