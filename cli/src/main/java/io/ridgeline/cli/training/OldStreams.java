package io.ridgeline.cli.training;

import io.ridgeline.client.Appender;
import io.ridgeline.client.Erase;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.time.Instant;
import java.util.UUID;
import java.util.concurrent.ThreadLocalRandom;

/// Streams whose events lie far apart. By the time they are loaded, the node has moved most of them
/// to sorted runs and packed segments.
final class OldStreams {
    private static final int STREAMS = 1_000;

    private final RidgelineClient client;

    OldStreams(RidgelineClient client) {
        this.client = client;
    }

    private static String stream(int number) {
        return "old-" + number;
    }

    /// Appends an event to each stream.
    void extendAll() {
        extend(1);
    }

    /// Appends an event to a few streams, so that it is still in memory when they are loaded.
    void extendSome() {
        extend(20);
    }

    private void extend(int step) {
        try (Appender appender = client.appender()) {
            for (int number = 0; number < STREAMS; number += step) {
                appender.add(client.append(stream(number)).event("Trained", data()));
            }
        }
    }

    private static String data() {
        return "{\"id\":\"%s\",\"at\":\"%s\",\"text\":%s}"
                .formatted(UUID.randomUUID(), Instant.now(), ThreadStreams.DATA);
    }

    /// Otherwise a node's first erasure would discard much of the compiled code of reads and
    /// appends.
    void eraseOne() {
        String stream = anyStream();
        var _ = client.erasures().erase(Erase.stream(stream));
        var _ = client.erasures().receipt();
        load(stream);
    }

    void loadOne() {
        load(anyStream());
    }

    private static String anyStream() {
        return stream(ThreadLocalRandom.current().nextInt(STREAMS));
    }

    private void load(String stream) {
        JavaCalls.count(client.read(Source.stream(stream)).iterator());
    }
}
