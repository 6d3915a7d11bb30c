/// The records of what operators have done on this node.
@NullMarked
package io.ridgeline.runtime.access.audit;

import org.jspecify.annotations.NullMarked;
