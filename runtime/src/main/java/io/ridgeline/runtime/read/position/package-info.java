/// Where a read may begin and must end: readable replicas, valid positions and read indexes.
@NullMarked
package io.ridgeline.runtime.read.position;

import org.jspecify.annotations.NullMarked;
