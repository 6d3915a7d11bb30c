package io.ridgeline.client;

import java.util.UUID;

/// The identity of an event. Its id alone is unique only within its partition key.
///
/// @param partitionKey the key that it was written with
/// @param id its id
public record EventKey(String partitionKey, UUID id) {}
