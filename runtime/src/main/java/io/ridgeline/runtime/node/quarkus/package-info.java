/// Runs a node in a Quarkus application: its beans, its life cycle, TLS and the event loops.
@NullMarked
package io.ridgeline.runtime.node.quarkus;

import org.jspecify.annotations.NullMarked;
