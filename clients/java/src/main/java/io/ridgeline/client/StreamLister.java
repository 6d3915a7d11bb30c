package io.ridgeline.client;

import io.ridgeline.api.forms.StreamPager;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.api.v1.ListStreamsResponse;
import io.ridgeline.client.internal.FeedFactory;
import io.ridgeline.client.internal.NodeSelector;
import io.ridgeline.client.internal.Utf8;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/// Lists streams, from as many nodes as it takes.
record StreamLister(FeedFactory feeds) {
    StreamPage page(String prefix, String pageToken, int limit) {
        ListStreamsRequest request =
                ListStreamsRequest.newBuilder()
                        .setPrefix(Utf8.checked(prefix))
                        .setLimit(limit)
                        .build();
        ListStreamsResponse page = new StreamPager(this::listStreams, request).page(pageToken);
        return new StreamPage(
                page.getStreamsList().stream().map(StreamPage.Summary::of).toList(),
                page.getNextPageToken());
    }

    List<Source.OneStream> unwrittenTombstones() {
        Set<Source.OneStream> streams = new LinkedHashSet<>();
        ListStreamsRequest.Builder next =
                ListStreamsRequest.newBuilder().setUnwrittenTombstones(true);
        do {
            ListStreamsResponse page = listStreams(next.build());

            page.getStreamsList()
                    .forEach(each ->
                            streams.add(
                                    new Source.OneStream(
                                            each.getStream(), each.getPartitionKey())));
            next.setPageToken(page.getNextPageToken());
        } while (!next.getPageToken().isEmpty());
        return List.copyOf(streams);
    }

    Optional<StreamPage.Summary> stream(String name) {
        ListStreamsRequest request =
                ListStreamsRequest.newBuilder()
                        .setPrefix(Utf8.checked(name))
                        .setWholeName(true)
                        .build();
        return listStreams(request).getStreamsList().stream()
                .map(StreamPage.Summary::of)
                .filter(found -> found.stream().equals(name) && found.partitionKey().equals(name))
                .findFirst();
    }

    private ListStreamsResponse listStreams(ListStreamsRequest request) {
        if (feeds.nodes().map().partitions().isEmpty()) {
            // Learns the other nodes, in case a replica of this one cannot be read.
            new Bounds(feeds).lineage();
        }
        return RidgelineException.await(
                feeds.unaryCalls()
                        .call(
                                AdminGrpc.getListStreamsMethod(),
                                request,
                                NodeSelector.forListing(feeds.nodes())));
    }
}
