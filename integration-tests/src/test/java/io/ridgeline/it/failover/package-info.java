/// Clusters whose nodes die, freeze or lose their quorum.
@NullMarked
package io.ridgeline.it.failover;

import org.jspecify.annotations.NullMarked;
