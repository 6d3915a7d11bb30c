/// Runs nodes without Quarkus, inside another program: the same wiring as in the server, on plain
/// Vert.x.
@NullMarked
package io.ridgeline.embedded;

import org.jspecify.annotations.NullMarked;
