package io.ridgeline.engine.request;

import io.ridgeline.spi.event.StreamKey;

/// The versions that the events of a transaction have in one stream, both inclusive.
public record StreamVersions(StreamKey stream, long firstVersion, long lastVersion) {}
