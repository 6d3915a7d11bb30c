/// KurrentDB's protocol, as its clients use it.
@NullMarked
package io.ridgeline.it.kurrentdb;

import org.jspecify.annotations.NullMarked;
