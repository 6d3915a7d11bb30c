package io.ridgeline.axon5;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.ridgeline.adapter.testing.StoredData;
import io.ridgeline.adapter.testing.TestCluster;
import io.ridgeline.adapter.testing.TestNode;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.axonframework.eventsourcing.eventstore.AppendCondition;
import org.axonframework.eventsourcing.eventstore.AppendEventsTransactionRejectedException;
import org.axonframework.eventsourcing.eventstore.ConsistencyMarker;
import org.axonframework.eventsourcing.eventstore.SourcingCondition;
import org.axonframework.messaging.core.MessageStream;
import org.axonframework.messaging.eventhandling.EventMessage;
import org.axonframework.messaging.eventhandling.processing.streaming.token.TrackingToken;
import org.axonframework.messaging.eventstreaming.EventCriteria;
import org.axonframework.messaging.eventstreaming.StreamingCondition;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Continues an application whose events and tokens the adapter of a release has stored.
@Timeout(120)
class StoredDataIT {
    private static final EventCriteria COURSE = EventCriteria.havingTags("course", "c0");

    @TempDir Path folder;

    @ParameterizedTest
    @MethodSource(StoredData.ARCHIVES)
    void eventsTagsAndTokensOfAReleaseStillWork(Path archive)
            throws IOException, ClassNotFoundException {
        try (TestNode node = StoredData.open(archive, folder);
                RidgelineClient client = RidgelineClient.connect(node.servers())) {
            RidgelineEventStorageEngine engine = StoredDataWriter.engine(client);
            MessageStream<EventMessage> course =
                    engine.source(SourcingCondition.conditionFor(COURSE));
            requireNext(course, 0, 2);
            ConsistencyMarker marker = next(course).getResource(ConsistencyMarker.RESOURCE_KEY);

            AppendCondition unchanged = AppendCondition.withCriteria(COURSE).withMarker(marker);
            StoredDataWriter.append(engine, unchanged, 4);
            assertThatThrownBy(() -> StoredDataWriter.append(engine, unchanged, 6))
                    .hasCauseInstanceOf(AppendEventsTransactionRejectedException.class);

            requireAfter(engine, "axon5-before-split.token", 1, 2, 3, 4);
            requireAfter(engine, "axon5-after-split.token", 3, 4);
        }
    }

    private void requireAfter(RidgelineEventStorageEngine engine, String file, int... numbers)
            throws IOException, ClassNotFoundException {
        List<String> stored = Files.readAllLines(folder.resolve(file));
        TrackingToken token =
                StoredDataWriter.JSON.convert(
                        stored.get(1),
                        Class.forName(stored.get(0)).asSubclass(TrackingToken.class));
        MessageStream<EventMessage> stream = engine.stream(StreamingCondition.startingFrom(token));
        try {
            requireNext(stream, numbers);
        } finally {
            stream.close();
        }
    }

    private static void requireNext(MessageStream<EventMessage> stream, int... numbers) {
        for (int number : numbers) {
            assertThat(fields(next(stream).message()))
                    .isEqualTo(fields(StoredDataWriter.event(number)));
        }
    }

    private static MessageStream.Entry<EventMessage> next(MessageStream<EventMessage> stream) {
        return await().atMost(TestCluster.PATIENCE)
                .until(stream::next, Optional::isPresent)
                .orElseThrow();
    }

    private static List<Object> fields(EventMessage message) {
        Object payload = Objects.requireNonNull(message.payload());
        return List.of(
                message.identifier(),
                message.type(),
                message.timestamp(),
                message.metadata(),
                payload instanceof byte[] bytes ? new String(bytes, UTF_8) : payload);
    }
}
