package io.ridgeline.cli.training;

import io.ridgeline.client.EventIterator;
import io.ridgeline.client.Expect;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/// Requests through the Java client.
final class JavaCalls {
    /// The prefix of the streams that commands write to.
    static final String COMMANDS = "java-";

    private static final int APPENDS_AT_ONCE = 4;
    private static final int REPLAYED_EVENTS = 20_000;

    private final RidgelineClient client;
    private final ThreadStreams commands = new ThreadStreams(COMMANDS);
    private final ThreadStreams appends = new ThreadStreams("appends-");

    JavaCalls(RidgelineClient client) {
        this.client = client;
    }

    void command() {
        String stream = commands.next();
        long events = count(client.read(Source.stream(stream)).iterator());
        client.append(stream)
                .expect(events == 0 ? Expect.noStream() : Expect.version(events - 1))
                .event("Trained", ThreadStreams.DATA)
                .send();
    }

    void appendMany() {
        CompletableFuture.allOf(
                        Stream.generate(() ->
                                        client.append(appends.next())
                                                .event("Trained", ThreadStreams.DATA)
                                                .sendAsync())
                                .limit(APPENDS_AT_ONCE)
                                .toArray(CompletableFuture<?>[]::new))
                .join();
    }

    void replay() {
        count(client.read(Source.all()).limit(REPLAYED_EVENTS).iterator());
    }

    static long count(EventIterator events) {
        try (events) {
            long count = 0;
            for (; events.hasNext(); events.next()) {
                count++;
            }
            return count;
        }
    }
}
