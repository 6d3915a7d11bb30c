/// The release, and the files in `deploy/` that run it.
@NullMarked
package io.ridgeline.it.deploy;

import org.jspecify.annotations.NullMarked;
