/// Lets tests run the classes of process managers without an application.
@NullMarked
package io.ridgeline.adapter.process.testing;

import org.jspecify.annotations.NullMarked;
