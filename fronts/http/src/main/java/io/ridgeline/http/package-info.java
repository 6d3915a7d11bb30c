/// The HTTP API below `/v1` on the management port. It translates each request to calls of the gRPC
/// API (decision 63).
@NullMarked
package io.ridgeline.http;

import org.jspecify.annotations.NullMarked;
