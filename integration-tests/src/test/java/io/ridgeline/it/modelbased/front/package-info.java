/// The ways into a cluster: the Java client, HTTP, KurrentDB's protocol and the command line.
@NullMarked
package io.ridgeline.it.modelbased.front;

import org.jspecify.annotations.NullMarked;
