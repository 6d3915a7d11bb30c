/// The annotations with which an application declares projections, and the bean that finds them.
@NullMarked
package io.ridgeline.adapter.projection;

import org.jspecify.annotations.NullMarked;
