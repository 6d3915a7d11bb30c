/// Runs operators' commands in the shards, and serves those about coordinators, quorums and
/// upgrades.
@NullMarked
package io.ridgeline.runtime.command;

import org.jspecify.annotations.NullMarked;
