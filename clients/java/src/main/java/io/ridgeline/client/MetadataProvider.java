package io.ridgeline.client;

import java.util.Map;

/// Supplies the metadata of new events, such as the user of the current request. Pass it to
/// [RidgelineClient.Builder#metadata], or declare it as a bean in Spring Boot or Quarkus.
///
/// The client calls it on the caller's thread, once for each command, transaction or typed append.
/// It does not call it while the thread handles an event, since such a thread has no request. The
/// [propagated][RidgelineClient.Builder#propagate] fields of that event apply instead.
@FunctionalInterface
public interface MetadataProvider {
    /// {@return the fields to add, possibly none} A name must not begin with `$`, or be
    /// `traceparent` or `tracestate`. An exception fails the command before anything is stored.
    Map<String, String> metadata();
}
