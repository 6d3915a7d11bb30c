package io.ridgeline.engine.state;

import io.ridgeline.spi.event.StreamKey;
import java.util.UUID;

/// An event that an operator has hidden from readers, because consumers cannot process it.
///
/// @param version the version of the event in its stream
/// @param reason what the operator gave as the reason; may be empty
public record SkippedEvent(long sequence, StreamKey stream, long version, UUID id, String reason) {}
