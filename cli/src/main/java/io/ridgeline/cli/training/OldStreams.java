package io.ridgeline.cli.training;

import io.ridgeline.client.Appender;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/// Streams whose events lie far apart. By the time they are loaded, the node has moved most of them
/// to sorted runs and packed segments.
final class OldStreams {
    private static final int STREAMS = 1_000;
    private static final int STREAM_EVENTS = 12;

    private final RidgelineClient client;

    OldStreams(RidgelineClient client) {
        this.client = client;
    }

    private static String stream(int number) {
        return "old-" + number;
    }

    void fill() {
        try (Appender appender = client.appender()) {
            for (int i = 0; i < STREAMS * STREAM_EVENTS; i++) {
                appender.add(client.append(stream(i % STREAMS)).event("Trained", data()));
            }
        }
    }

    private static String data() {
        return "{\"id\":\"%s\",\"at\":\"%s\",\"text\":%s}"
                .formatted(UUID.randomUUID(), Instant.now(), ThreadStreams.DATA);
    }

    /// Gives some streams an event that is still in memory when they are loaded.
    void extendSome() {
        for (int number = 0; number < STREAMS; number += 20) {
            client.append(stream(number)).event("Trained", data()).send();
        }
    }

    void load() {
        String stream = stream(ThreadLocalRandom.current().nextInt(STREAMS));
        JavaCalls.count(client.read(Source.stream(stream)).iterator());
    }
}
