package io.ridgeline.engine.request;

/// A condition that must hold for a transaction to be appended.
public sealed interface AppendCondition permits StreamCondition, QueryCondition {}
