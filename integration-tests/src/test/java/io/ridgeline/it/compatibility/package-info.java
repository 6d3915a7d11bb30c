/// Upgrades, and clusters whose nodes run different releases.
@NullMarked
package io.ridgeline.it.compatibility;

import org.jspecify.annotations.NullMarked;
