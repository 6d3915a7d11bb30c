package io.ridgeline.runtime.read;

import com.google.protobuf.ByteString;
import java.util.UUID;

/// An event of a stream that the node keeps for itself.
public record InternalEvent(long version, UUID id, String type, ByteString data) {}
