package io.ridgeline.client;

import io.ridgeline.api.v1.AppendInOrderRequest;
import io.ridgeline.api.v1.AppendInOrderResponse;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.client.internal.FeedFactory;
import io.ridgeline.client.internal.NodeSelector;
import java.util.ArrayList;
import java.util.List;

/// The call of [RidgelineClient#appendInOrder].
final class AppendInOrder {
    private AppendInOrder() {}

    static List<AppendResult> send(FeedFactory feeds, List<Append> appends) {
        if (appends.isEmpty()) {
            throw new IllegalArgumentException("there are no appends");
        }
        Append first = appends.get(0);
        AppendInOrderRequest.Builder request = AppendInOrderRequest.newBuilder();
        appends.forEach(append -> request.addAppends(append.toPart()));
        long sentNanos = System.nanoTime();
        AppendInOrderResponse response;
        try {
            response =
                    RidgelineException.await(
                            feeds.unaryCalls()
                                    .command(
                                            EventStoreGrpc.getAppendInOrderMethod(),
                                            request.build(),
                                            NodeSelector.forWrite(
                                                    feeds.nodes(),
                                                    feeds.refresher()::refreshIfDue,
                                                    first.partitionKey())),
                            Append.INTERRUPTED);
        } catch (RidgelineException e) {
            first.report(sentNanos, e.code());
            feeds.session().noteConflict(e.failure());
            throw e;
        }
        List<AppendResult> results = new ArrayList<>();
        for (AppendResponse each : response.getResultsList()) {
            Append append = appends.get(results.size());
            feeds.session().noteOrdinal(each.getLastOrdinal());
            feeds.session().note(each.getPosition());
            if (each.hasCoordinator() && !feeds.nodes().learn(each.getCoordinator())) {
                feeds.refresher().refreshIfDue();
            }
            append.report(sentNanos, null);
            byte[] message = each.toByteArray();
            results.add(append.resultOf(message, 0, message.length));
        }
        return List.copyOf(results);
    }
}
