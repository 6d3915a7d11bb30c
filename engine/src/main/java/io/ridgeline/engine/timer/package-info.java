/// Stores timers as hidden events, and decides when each of them fires (rules J).
@NullMarked
package io.ridgeline.engine.timer;

import org.jspecify.annotations.NullMarked;
