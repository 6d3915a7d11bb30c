/// KurrentDB's clients while processes fail.
@NullMarked
package io.ridgeline.it.kurrentdb;

import org.jspecify.annotations.NullMarked;
