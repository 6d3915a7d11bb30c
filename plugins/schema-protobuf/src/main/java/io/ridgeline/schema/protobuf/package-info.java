/// A schema format plugin: Protocol Buffers.
@NullMarked
package io.ridgeline.schema.protobuf;

import org.jspecify.annotations.NullMarked;
