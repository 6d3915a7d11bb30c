/// The configuration of a shard: limits, timings, and the policy for smaller quorums.
@NullMarked
package io.ridgeline.engine.settings;

import org.jspecify.annotations.NullMarked;
