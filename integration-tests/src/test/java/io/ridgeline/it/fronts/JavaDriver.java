package io.ridgeline.it.fronts;

import io.ridgeline.client.EventData;
import io.ridgeline.client.Expect;
import io.ridgeline.client.Position;
import io.ridgeline.client.Read;
import io.ridgeline.client.RecordedEvent;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.RidgelineException;
import io.ridgeline.client.Source;
import io.ridgeline.client.StreamPage;
import io.ridgeline.client.Subscription;
import io.ridgeline.client.Trim;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// The Java client.
record JavaDriver(RidgelineClient client) implements Driver {
    static JavaDriver connect(int port, String token) {
        RidgelineClient.Builder client = RidgelineClient.builder().servers("localhost:" + port);
        return new JavaDriver((token.isEmpty() ? client : client.token(token)).build());
    }

    private static <T> T call(Supplier<T> calls) {
        try {
            return calls.get();
        } catch (RidgelineException e) {
            throw new Failed(e.code().name(), e.toString());
        } catch (IllegalArgumentException e) {
            throw new Failed("INVALID_REQUEST", e.toString());
        }
    }

    @Override
    public long append(Proposal event) {
        Expect expected =
                switch (event.expected()) {
                    case "any" -> Expect.any();
                    case "none" -> Expect.noStream();
                    case "exists" -> Expect.streamExists();
                    default -> Expect.version(Long.parseLong(event.expected()));
                };
        return call(() ->
                client.append(event.stream())
                        .event(
                                EventData.json(event.type(), event.json())
                                        .withId(UUID.fromString(event.id())))
                        .expect(expected)
                        .send()
                        .lastVersion());
    }

    @Override
    public void delete(String stream, boolean isForGood) {
        Trim trim = client.trim(stream);
        var _ = call(() -> (isForGood ? trim.tombstone() : trim.keepLast(0)).send());
    }

    @Override
    public List<Seen> read(String stream, long fromVersion) {
        return seen(() -> client.read(Source.stream(stream)).from(fromVersion));
    }

    @Override
    public List<Seen> readAll(Option option, String value) {
        Read read = client.read(Source.all());
        return seen(() ->
                switch (option) {
                    case NONE -> read;
                    case PREFIX -> read.streamPrefix(value);
                    case TIME -> read.fromTime(Instant.parse(value));
                    case ORDINAL -> read.afterOrdinal(Long.parseLong(value));
                    case CHECKPOINT -> read.fromCheckpoint(value);
                    case NOTICES -> read.erasureNotices();
                });
    }

    @Override
    public Seen follow(String stream) {
        return call(() -> {
            List<Seen> events = new CopyOnWriteArrayList<>();
            try (Subscription subscription =
                    client.subscribe(Source.stream(stream))
                            .limit(1)
                            .start(event -> events.add(seen(event)))) {
                subscription.done().join();
            } catch (CompletionException e) {
                throw e.getCause() instanceof RidgelineException known ? known : e;
            }
            return events.getFirst();
        });
    }

    @Override
    public List<Seen> readKey(String key, String afterPosition) {
        return seen(() -> client.read(Source.key(key)).after(Position.parse(afterPosition)));
    }

    @Override
    public Seen get(String id) {
        return seen(
                call(() -> client.get(UUID.fromString(id)))
                        .orElseThrow(() -> new Failed("NOT_FOUND", id)));
    }

    @Override
    public List<String> list(String prefix) {
        return call(() -> client.streams(prefix, "", 100)).streams().stream()
                .map(StreamPage.Summary::stream)
                .toList();
    }

    private static List<Seen> seen(Supplier<Read> read) {
        return call(() -> {
            try (Stream<RecordedEvent> events = read.get().stream()) {
                return events.map(JavaDriver::seen).toList();
            }
        });
    }

    private static Seen seen(RecordedEvent event) {
        return new Seen(event.stream(), event.type());
    }

    @Override
    public void close() {
        client.close();
    }
}
