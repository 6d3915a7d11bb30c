package io.ridgeline.client.internal;

/// A transaction in protobuf's wire format, as a field of an `AppendStreamRequest`.
///
/// @param bytes the head of the field, followed by the `AppendRequest`
/// @param headLength the position at which the `AppendRequest` begins
@SuppressWarnings("ArrayRecordComponent") // never compared, and copied only into a socket
public record EncodedAppend(byte[] bytes, int headLength) {}
