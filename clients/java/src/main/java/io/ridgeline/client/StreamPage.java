package io.ridgeline.client;

import io.ridgeline.api.forms.Micros;
import io.ridgeline.api.v1.StreamSummary;
import java.time.Instant;
import java.util.List;

/// A page of the list of streams, in the order of their names and then of their partition keys, by
/// code points. If a node has no index of names, because of its release or its storage plugin, the
/// rest of the list is ordered by partition and then by age.
///
/// @param streams can be fewer than requested, or none, even if more pages follow
/// @param nextPageToken the token for the next page; empty on the last one
public record StreamPage(List<Summary> streams, String nextPageToken) {
    /// Creates a page with an unmodifiable copy of the list.
    public StreamPage {
        streams = List.copyOf(streams);
    }

    /// A summary of a stream's confirmed events, as the answering node knows them.
    ///
    /// @param stream its name
    /// @param partitionKey its name, unless the writer chose another key
    /// @param partition the number of its partition
    /// @param lastVersion the version of its last event
    /// @param events the number of its events, including skipped ones
    /// @param lastChange the [RecordedEvent#created] time of its last event
    public record Summary(
            String stream,
            String partitionKey,
            int partition,
            long lastVersion,
            long events,
            Instant lastChange) {
        /// {@return the summary in a message of the gRPC API}
        public static Summary of(StreamSummary message) {
            return new Summary(
                    message.getStream(),
                    message.getPartitionKey(),
                    message.getPartition(),
                    message.getLastVersion(),
                    message.getEvents(),
                    Micros.toInstant(message.getLastChangeMicros()));
        }
    }
}
