package io.ridgeline.client;

/// The versions of a stream's events in one transaction.
///
/// @param stream the stream
/// @param firstVersion the version of its first event in the transaction
/// @param lastVersion the version of its last event in the transaction
public record StreamVersions(String stream, long firstVersion, long lastVersion) {}
