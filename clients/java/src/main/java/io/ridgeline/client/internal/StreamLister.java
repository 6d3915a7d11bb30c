package io.ridgeline.client.internal;

import io.ridgeline.api.forms.Micros;
import io.ridgeline.api.forms.StreamPager;
import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.api.v1.ListStreamsResponse;
import io.ridgeline.api.v1.StreamSummary;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamPage;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/// Lists streams, from as many nodes as it takes.
public final class StreamLister {
    private final StreamPager pager;

    /// Creates a lister.
    ///
    /// @param anyNode sends a request to a node that accepts it
    /// @param request has the prefix and the limit
    public StreamLister(
            Function<ListStreamsRequest, ListStreamsResponse> anyNode, ListStreamsRequest request) {
        pager = new StreamPager(anyNode, request);
    }

    /// {@return the page at a token}
    ///
    /// @param token empty for the first page
    public StreamPage page(String token) {
        ListStreamsResponse page = pager.page(token);
        return pageOf(page.getStreamsList(), page.getNextPageToken());
    }

    /// {@return all streams that have only a tombstone}
    ///
    /// @param anyNode sends a request to a node that accepts it
    public static List<Source.OneStream> unwrittenTombstones(
            Function<ListStreamsRequest, ListStreamsResponse> anyNode) {
        Set<Source.OneStream> streams = new LinkedHashSet<>();
        ListStreamsRequest.Builder next =
                ListStreamsRequest.newBuilder().setUnwrittenTombstones(true);
        do {
            ListStreamsResponse page = anyNode.apply(next.build());

            page.getStreamsList()
                    .forEach(each ->
                            streams.add(
                                    new Source.OneStream(
                                            each.getStream(), each.getPartitionKey())));
            next.setPageToken(page.getNextPageToken());
        } while (!next.getPageToken().isEmpty());
        return List.copyOf(streams);
    }

    /// {@return a page with the streams of a response}
    public static StreamPage pageOf(List<StreamSummary> streams, String nextPageToken) {
        return new StreamPage(streams.stream().map(StreamLister::summary).toList(), nextPageToken);
    }

    private static StreamPage.Summary summary(StreamSummary stream) {
        return new StreamPage.Summary(
                stream.getStream(),
                stream.getPartitionKey(),
                stream.getPartition(),
                stream.getLastVersion(),
                stream.getEvents(),
                Micros.toInstant(stream.getLastChangeMicros()));
    }
}
