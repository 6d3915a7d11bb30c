package io.ridgeline.axon5;

import io.ridgeline.admin.Admin;
import io.ridgeline.admin.LayoutChange;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import org.axonframework.conversion.json.JacksonConverter;
import org.axonframework.eventsourcing.eventstore.AppendCondition;
import org.axonframework.eventsourcing.eventstore.GenericTaggedEventMessage;
import org.axonframework.messaging.core.MessageType;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.axonframework.messaging.eventhandling.GenericEventMessage;
import org.axonframework.messaging.eventhandling.conversion.DelegatingEventConverter;
import org.axonframework.messaging.eventhandling.processing.streaming.token.TrackingToken;
import org.axonframework.messaging.eventstreaming.Tag;

/// The application that `integration-tests/compatibility/data/record` runs with the adapter of a
/// release.
final class StoredDataWriter {
    static final JacksonConverter JSON = new JacksonConverter();
    private static final String CONTEXT = "university";

    private StoredDataWriter() {}

    /// Writes to the servers in the first argument, and stores tokens in the folder in the second.
    public static void main(String[] arguments) throws IOException {
        try (RidgelineClient client = RidgelineClient.connect(arguments[0])) {
            RidgelineEventStorageEngine engine = engine(client);
            append(engine, AppendCondition.none(), 0);
            storeLatestToken(engine, Path.of(arguments[1], "axon5-before-split.token"));
            append(engine, AppendCondition.none(), 1);
            int parent = client.end(Source.key(CONTEXT)).partitions().firstKey();
            Admin.of(client).changeLayout(LayoutChange.split(parent));
            // The subscription ends with the partition.
            client.subscribe(Source.partition(parent)).start(event -> {}).done().join();
            append(engine, AppendCondition.none(), 2);
            storeLatestToken(engine, Path.of(arguments[1], "axon5-after-split.token"));
            append(engine, AppendCondition.none(), 3);
        }
    }

    static RidgelineEventStorageEngine engine(RidgelineClient client) {
        return new RidgelineEventStorageEngine(client, CONTEXT, new DelegatingEventConverter(JSON));
    }

    static EventMessage event(int number) {
        return new GenericEventMessage(
                "event-" + number,
                new MessageType("Enrolled", "2"),
                "{\"student\":" + number + "}",
                Map.of("by", "Jürgen"),
                Instant.parse("2026-01-02T03:04:05.678Z"));
    }

    /// Appends an event for the course `c0` if its number is even, and for `c1` otherwise.
    static void append(RidgelineEventStorageEngine engine, AppendCondition condition, int number) {
        Set<Tag> tags = Set.of(new Tag("course", "c" + number % 2));
        engine.appendEvents(condition, null, new GenericTaggedEventMessage<>(event(number), tags))
                .join()
                .commit(null)
                .join();
    }

    private static void storeLatestToken(RidgelineEventStorageEngine engine, Path file)
            throws IOException {
        TrackingToken token = engine.latestToken().join();
        Files.writeString(
                file, token.getClass().getName() + "\n" + JSON.convert(token, String.class) + "\n");
    }
}
