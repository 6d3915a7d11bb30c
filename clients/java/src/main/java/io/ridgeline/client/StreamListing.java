package io.ridgeline.client;

import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.api.v1.ListStreamsResponse;
import io.ridgeline.client.internal.FeedFactory;
import io.ridgeline.client.internal.StreamLister;
import io.ridgeline.client.internal.Utf8;
import java.util.List;
import java.util.Optional;

/// Lists streams at any node.
record StreamListing(FeedFactory feeds) {
    StreamPage page(String prefix, String pageToken, int limit) {
        ListStreamsRequest request =
                ListStreamsRequest.newBuilder()
                        .setPrefix(Utf8.checked(prefix))
                        .setLimit(limit)
                        .build();
        return new StreamLister(this::listStreams, request).page(pageToken);
    }

    List<Source.OneStream> unwrittenTombstones() {
        return StreamLister.unwrittenTombstones(this::listStreams);
    }

    Optional<StreamPage.Summary> stream(String name) {
        ListStreamsRequest request =
                ListStreamsRequest.newBuilder()
                        .setPrefix(Utf8.checked(name))
                        .setWholeName(true)
                        .build();
        return StreamLister.pageOf(listStreams(request).getStreamsList(), "").streams().stream()
                .filter(found -> found.stream().equals(name) && found.partitionKey().equals(name))
                .findFirst();
    }

    private ListStreamsResponse listStreams(ListStreamsRequest request) {
        if (feeds.nodes().map().partitions().isEmpty()) {
            // Learns the other nodes, in case a replica of this one cannot be read.
            new Bounds(feeds).lineage();
        }
        return RidgelineException.await(
                feeds.unaryCalls().askAny(AdminGrpc.getListStreamsMethod(), request));
    }
}
