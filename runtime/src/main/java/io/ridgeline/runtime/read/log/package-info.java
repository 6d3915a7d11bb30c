/// The only way from a feature of the runtime to the entries of a log.
@NullMarked
package io.ridgeline.runtime.read.log;

import org.jspecify.annotations.NullMarked;
