/// The model: the state that a cluster must have, in plain collections.
@NullMarked
package io.ridgeline.it.modelbased.expected;

import org.jspecify.annotations.NullMarked;
