/// Creates all threads of the runtime.
@NullMarked
package io.ridgeline.runtime.thread;

import org.jspecify.annotations.NullMarked;
