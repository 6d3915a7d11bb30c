/// The rights of users, on real nodes.
@NullMarked
package io.ridgeline.it.access;

import org.jspecify.annotations.NullMarked;
