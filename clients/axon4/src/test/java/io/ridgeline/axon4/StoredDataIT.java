package io.ridgeline.axon4;

import static io.ridgeline.axon4.StoredDataWriter.JSON;
import static io.ridgeline.axon4.StoredDataWriter.event;
import static io.ridgeline.axon4.StoredDataWriter.snapshot;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ridgeline.adapter.testing.StoredData;
import io.ridgeline.adapter.testing.TestNode;
import io.ridgeline.axon4.StoredDataWriter.Deposited;
import io.ridgeline.client.RidgelineClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.axonframework.eventhandling.DomainEventMessage;
import org.axonframework.eventhandling.TrackingToken;
import org.axonframework.modelling.command.ConcurrencyException;
import org.axonframework.serialization.SimpleSerializedObject;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Continues an application whose events and tokens the adapter of a release has stored.
@Timeout(120)
class StoredDataIT {
    private static final String OTHER = "without an aggregate";

    @TempDir Path folder;

    @ParameterizedTest
    @MethodSource(StoredData.ARCHIVES)
    void eventsSnapshotsAndTokensOfAReleaseStillWork(Path archive) throws IOException {
        try (TestNode node = StoredData.open(archive, folder);
                RidgelineClient client = RidgelineClient.connect(node.servers())) {
            RidgelineEventStorageEngine engine = StoredDataWriter.engine(client);
            assertThat(fields(engine.readEvents("ann").asStream()))
                    .isEqualTo(fields(Stream.of(event(0), event(1), event(2), event(5))));
            assertThat(fields(engine.readSnapshot("ann").stream()))
                    .isEqualTo(fields(Stream.of(snapshot(1))));

            assertThatThrownBy(() -> engine.appendEvents(event(3)))
                    .isInstanceOf(ConcurrencyException.class);
            engine.appendEvents(event(6));

            assertThat(payloadsAfter(engine, "axon4-before-split.token"))
                    .containsExactly(new Deposited(2), OTHER, new Deposited(5), new Deposited(6));
            assertThat(payloadsAfter(engine, "axon4-after-split.token"))
                    .containsExactly(OTHER, new Deposited(5), new Deposited(6));
        }
    }

    private List<Object> payloadsAfter(RidgelineEventStorageEngine engine, String file)
            throws IOException {
        List<String> stored = Files.readAllLines(folder.resolve(file));
        TrackingToken token =
                JSON.deserialize(
                        new SimpleSerializedObject<>(
                                stored.get(1), String.class, stored.get(0), null));
        return engine.readEvents(token, false).<Object>map(it -> it.getPayload()).toList();
    }

    private static List<List<Object>> fields(Stream<? extends DomainEventMessage<?>> messages) {
        return messages.map(it ->
                        List.<Object>of(
                                it.getIdentifier(),
                                it.getType(),
                                it.getAggregateIdentifier(),
                                it.getSequenceNumber(),
                                it.getTimestamp(),
                                it.getMetaData(),
                                it.getPayload()))
                .toList();
    }
}
