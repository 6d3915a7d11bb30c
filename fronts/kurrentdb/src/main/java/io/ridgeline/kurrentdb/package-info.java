/// The gRPC protocol of KurrentDB on the client port. Each call becomes calls of the node's own
/// API, with the rights of its caller (decision 51).
@NullMarked
package io.ridgeline.kurrentdb;

import org.jspecify.annotations.NullMarked;
