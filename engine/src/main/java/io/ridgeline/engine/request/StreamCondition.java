package io.ridgeline.engine.request;

import io.ridgeline.spi.event.StreamKey;

/// A condition on a stream of the transaction's partition. The transaction need not write to it.
public record StreamCondition(StreamKey stream, Expectation expect) implements AppendCondition {}
