/// Tests of the merge of partitions, and of the search for an ordinal.
@NullMarked
package io.ridgeline.engine.order;

import org.jspecify.annotations.NullMarked;
