/// The contracts for plugins: storage, transport, topology and quorum policy. This package has the
/// types that all of them share.
///
/// A plugin that follows the manual of the last release keeps working, except for the upgrade steps
/// in the changelog. Anything that the manual does not show may change. Enums, sealed types and
/// records can grow, so give a `switch` a default branch, and use accessors instead of record
/// patterns.
@NullMarked
package io.ridgeline.spi;

import org.jspecify.annotations.NullMarked;
