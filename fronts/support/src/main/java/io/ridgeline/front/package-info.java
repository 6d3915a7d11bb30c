/// The Java clients with which a front reaches the other nodes on behalf of a user.
@NullMarked
package io.ridgeline.front;

import org.jspecify.annotations.NullMarked;
