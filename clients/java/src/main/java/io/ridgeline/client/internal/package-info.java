/// The client's internals: the map of the cluster, connections, retries, and the streams of appends
/// and events. They work with bytes and [io.ridgeline.client.internal.Failure] values, which the
/// public package turns into results and exceptions. Not for applications: anything here can change
/// in any release.
@NullMarked
package io.ridgeline.client.internal;

import org.jspecify.annotations.NullMarked;
