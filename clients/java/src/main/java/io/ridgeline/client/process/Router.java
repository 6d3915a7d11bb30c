package io.ridgeline.client.process;

import io.ridgeline.api.forms.ProcessNames;
import io.ridgeline.client.Append;
import io.ridgeline.client.ErrorCode;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/// Appends a reference to each input to the inbox of its instance.
///
/// A reference is sent only once the previous one of its inbox is stored, and its id follows from
/// the input. So an inbox has each input once, and in the cluster order, even if a router that was
/// replaced goes on for a while.
final class Router {
    /// Bounds the appends in flight.
    static final int BATCH_EVENTS_MAX = 256;

    private final RidgelineClient client;
    private final Release release;
    private final ProcessStreams streams;
    private final InputTypes inputs;

    Router(RidgelineClient client, Release release, InputTypes inputs) {
        this.client = client;
        this.release = release;
        this.streams = new ProcessStreams(release.process());
        this.inputs = inputs;
    }

    /// Routes events in rounds, each of which has at most one append for an inbox.
    ///
    /// @param log as read after the delivery of the events
    /// @throws OtherReleaseException if one is left to another release; none is routed then
    void route(List<RecordedEvent> events, ReleaseLog.Content log) {
        OtherReleases others =
                new OtherReleases(release, log, new ProcessGroups(client, release.process()));
        List<List<Append>> rounds = new ArrayList<>();
        Map<String, Integer> countByKey = new HashMap<>();
        for (RecordedEvent event : events) {
            keyOf(event, log, others)
                    .ifPresent(key -> {
                        int round = countByKey.merge(key, 1, Integer::sum) - 1;
                        if (round == rounds.size()) {
                            rounds.add(new ArrayList<>());
                        }
                        String inbox = streams.inbox(key);
                        rounds.get(round)
                                .add(
                                        client.append(inbox)
                                                .partitionKey(streams.events(key))
                                                .event(
                                                        InputReference.to(event)
                                                                .encode(
                                                                        InputReference.TYPE,
                                                                        inbox)));
                    });
        }
        for (List<Append> round : rounds) {
            round.stream().map(Append::sendAsync).toList().forEach(Router::await);
        }
    }

    private Optional<String> keyOf(
            RecordedEvent event, ReleaseLog.Content log, OtherReleases others) {
        if (streams.isTimer(event)) {
            return Optional.of(streams.keyOf(event.stream()));
        } else if (log.predatesItsReleases(event)) {
            return Optional.empty();
        } else if (!release.takes(event)) {
            others.leaveIfTaken(event);
            return Optional.empty();
        }
        // A decision that returns its input would otherwise get it again for ever.
        return inputs.keyOf(event)
                .map(ProcessNames::usable)
                .filter(key -> !streams.events(key).equals(event.stream()));
    }

    private static void await(CompletableFuture<?> sent) {
        try {
            sent.join();
        } catch (CompletionException e) {
            if (!(e.getCause() instanceof RidgelineException failure)) {
                throw e;
            }
            // A repeat can differ from the stored reference, for example after an import. An inbox
            // with a tombstone belongs to an instance that has ended.
            if (failure.code() != ErrorCode.EVENT_ID_CONFLICT
                    && failure.code() != ErrorCode.STREAM_DELETED) {
                throw failure;
            }
        }
    }
}
