/// Reads the Protocol Buffers messages of libp2p, which are too small for generated classes.
@NullMarked
package io.ridgeline.transport.libp2p.protobuf;

import org.jspecify.annotations.NullMarked;
