/// The load of the training run for the start-up caches, which `server/train` starts.
@NullMarked
package io.ridgeline.cli.training;

import org.jspecify.annotations.NullMarked;
