/// Requests of clients, and checks for the events that they receive.
@NullMarked
package io.ridgeline.it.events;

import org.jspecify.annotations.NullMarked;
