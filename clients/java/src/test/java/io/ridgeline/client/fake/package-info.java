/// An in-memory event store with the real gRPC API, for tests of the client and of applications.
@NullMarked
package io.ridgeline.client.fake;

import org.jspecify.annotations.NullMarked;
