/// The parents and children that splits and merges leave, and the slots that each partition owns.
@NullMarked
package io.ridgeline.engine.lineage;

import org.jspecify.annotations.NullMarked;
