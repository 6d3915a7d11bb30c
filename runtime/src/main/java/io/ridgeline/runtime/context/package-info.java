/// What all features of a node share.
@NullMarked
package io.ridgeline.runtime.context;

import org.jspecify.annotations.NullMarked;
