package io.ridgeline.it.compatibility.data;

import io.ridgeline.client.EventHandler;
import io.ridgeline.client.Position;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.client.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// The stored position of a subscriber. Compiles against every release.
///
/// @param source `all`, `partition NUMBER` or `stream NAME KEY`
/// @param position in the text form of the release that wrote it
record Checkpoint(String source, String position) {
    /// The result of a subscription that has caught up.
    ///
    /// @param ids the ids of the events of each partition key, in the order of their delivery
    record Replay(SortedMap<String, List<String>> ids, Position end) {}

    static Checkpoint parse(String line) {
        String[] fields = line.split("\t", -1);
        return new Checkpoint(fields[0], fields[1]);
    }

    String line() {
        return source + "\t" + position;
    }

    /// Subscribes after this checkpoint, until there are no more events.
    Replay resume(RidgelineClient client) {
        SortedMap<String, List<String>> ids = new TreeMap<>();
        CompletableFuture<Position> end = new CompletableFuture<>();
        EventHandler handler =
                new EventHandler() {
                    @Override
                    public void onEvent(RecordedEvent event) {
                        ids.computeIfAbsent(event.partitionKey(), _ -> new ArrayList<>())
                                .add(event.id().toString());
                    }

                    @Override
                    public void onCaughtUp(Position caughtUp) {
                        end.complete(caughtUp);
                    }
                };
        try (Subscription subscription =
                client.subscribe(parsedSource())
                        .unordered()
                        .after(Position.parse(position))
                        .start(handler)) {
            CompletableFuture.anyOf(end, subscription.done()).orTimeout(1, TimeUnit.MINUTES).join();
            // A subscription to a partition that was split ends instead of catching up.
            return new Replay(ids, end.getNow(subscription.position()));
        }
    }

    private Source parsedSource() {
        String[] words = source.split(" ", -1);
        return switch (words[0]) {
            case "all" -> Source.all();
            case "partition" -> Source.partition(Integer.parseInt(words[1]));
            case "stream" -> Source.stream(words[1], words[2]);
            default -> throw new IllegalArgumentException("unknown source: " + source);
        };
    }
}
