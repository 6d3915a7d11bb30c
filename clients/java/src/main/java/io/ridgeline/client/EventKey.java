package io.ridgeline.client;

import java.util.UUID;

/// The identity of an event. Its id alone is unique only within its partition key.
///
/// @param partitionKey the partition key of the event
/// @param id the id of the event
public record EventKey(String partitionKey, UUID id) {}
