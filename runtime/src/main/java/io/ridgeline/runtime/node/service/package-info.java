/// The wiring of a node, and the services on its two ports. It works with and without Quarkus.
@NullMarked
package io.ridgeline.runtime.node.service;

import org.jspecify.annotations.NullMarked;
