/// The users that commands manage for the whole cluster, and their exchange between nodes (decision
/// 21).
@NullMarked
package io.ridgeline.runtime.access.users;

import org.jspecify.annotations.NullMarked;
