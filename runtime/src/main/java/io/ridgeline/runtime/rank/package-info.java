/// The ranks of events among all those of their category or type (decision 51).
@NullMarked
package io.ridgeline.runtime.rank;

import org.jspecify.annotations.NullMarked;
