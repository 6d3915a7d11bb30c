/// Stores the cluster's own state in hidden streams, and notices when some of it may be lost.
@NullMarked
package io.ridgeline.runtime.register;

import org.jspecify.annotations.NullMarked;
