package io.ridgeline.axon4;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.axonframework.eventhandling.DomainEventMessage;
import org.axonframework.eventhandling.GenericDomainEventMessage;
import org.axonframework.eventhandling.GenericEventMessage;
import org.axonframework.serialization.Revision;
import org.axonframework.serialization.Serializer;
import org.axonframework.serialization.json.JacksonSerializer;

/// The application that `integration-tests/compatibility/data/record` runs with the adapter of a
/// release.
final class StoredDataWriter {
    static final Serializer JSON = JacksonSerializer.defaultSerializer();
    static final Instant TIME = Instant.parse("2026-01-02T03:04:05.678Z");
    private static final String CONTEXT = RidgelineEventStorageEngine.DEFAULT_CONTEXT;

    @Revision("2")
    public record Deposited(long amount) {}

    private StoredDataWriter() {}

    /// Writes to the servers in the first argument, and stores tokens in the folder in the second.
    public static void main(String[] arguments) throws IOException {
        try (RidgelineClient client = RidgelineClient.connect(arguments[0])) {
            RidgelineEventStorageEngine engine = engine(client);
            engine.appendEvents(event(0), event(1));
            storeHeadToken(engine, Path.of(arguments[1], "axon4-before-split.token"));
            engine.storeSnapshot(snapshot(0));
            engine.storeSnapshot(snapshot(1));
            int parent = client.end(Source.key(CONTEXT)).partitions().firstKey();
            Admin.of(client).changeLayout(LayoutChange.split(parent));
            // The subscription ends with the partition.
            client.subscribe(Source.partition(parent)).start(event -> {}).done().join();
            engine.appendEvents(event(2));
            storeHeadToken(engine, Path.of(arguments[1], "axon4-after-split.token"));
            engine.appendEvents(new GenericEventMessage<>("without an aggregate"), event(5));
        }
    }

    static RidgelineEventStorageEngine engine(RidgelineClient client) {
        return RidgelineEventStorageEngine.builder(client)
                .eventSerializer(JSON)
                .snapshotSerializer(JSON)
                .build();
    }

    static DomainEventMessage<?> event(long number) {
        return message(number, new Deposited(number), "event-" + number);
    }

    static DomainEventMessage<?> snapshot(long number) {
        return message(number, "state", "00000000-0000-4000-8000-00000000000" + number);
    }

    private static DomainEventMessage<?> message(long number, Object payload, String identifier) {
        return new GenericDomainEventMessage<>(
                "Account", "ann", number, payload, Map.of("by", "Jürgen"), identifier, TIME);
    }

    private static void storeHeadToken(RidgelineEventStorageEngine engine, Path file)
            throws IOException {
        var token = JSON.serialize(engine.createHeadToken(), String.class);
        Files.writeString(file, token.getType().getName() + "\n" + token.getData() + "\n");
    }
}
