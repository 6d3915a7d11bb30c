/// Decides whether this host is sick, by comparing its disk and its links with those of its peers
/// (rules U).
@NullMarked
package io.ridgeline.engine.health;

import org.jspecify.annotations.NullMarked;
