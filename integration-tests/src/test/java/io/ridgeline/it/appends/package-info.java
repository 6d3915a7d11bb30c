/// Appends with conditions, queries, schemas and several keys.
@NullMarked
package io.ridgeline.it.appends;

import org.jspecify.annotations.NullMarked;
