package io.ridgeline.client.process;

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
    private final RidgelineClient client;
    private final ProcessStreams streams;
    private final InputTypes inputs;

    Router(RidgelineClient client, ProcessDefinition<?, ?> process, InputTypes inputs) {
        this.client = client;
        this.streams = new ProcessStreams(process.name());
        this.inputs = inputs;
    }

    /// Routes events in rounds, each of which has at most one append for an inbox.
    void route(List<RecordedEvent> events) {
        List<List<Append>> rounds = new ArrayList<>();
        Map<String, Integer> countByKey = new HashMap<>();
        for (RecordedEvent event : events) {
            keyOf(event)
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
                                                .event(InputReference.to(event).encode(inbox)));
                    });
        }
        for (List<Append> round : rounds) {
            round.stream().map(Append::sendAsync).toList().forEach(Router::await);
        }
    }

    private Optional<String> keyOf(RecordedEvent event) {
        if (event.stream().startsWith(streams.eventsPrefix())) {
            return Instance.timerOf(event).map(timer -> streams.keyOf(event.stream()));
        }
        return inputs.keyOf(event).map(ProcessStreams::usable);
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
