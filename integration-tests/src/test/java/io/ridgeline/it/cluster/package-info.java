/// Founding a cluster, its membership, and the connections between its nodes.
@NullMarked
package io.ridgeline.it.cluster;

import org.jspecify.annotations.NullMarked;
