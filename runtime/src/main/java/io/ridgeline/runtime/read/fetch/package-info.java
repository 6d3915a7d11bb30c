/// Lets a node serve reads of partitions that it lacks, with pages that it fetches from their
/// replicas. The caller's rights, filters and merges stay on the node that was asked.
@NullMarked
package io.ridgeline.runtime.read.fetch;

import org.jspecify.annotations.NullMarked;
