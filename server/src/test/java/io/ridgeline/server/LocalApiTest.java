package io.ridgeline.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.runtime.access.Caller;
import io.ridgeline.runtime.access.Credentials;
import io.ridgeline.runtime.local.LocalApi;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.refusal.Refusal;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The calls that fronts make within the process, and the features of the store that they rely on.
@QuarkusTest
@QuarkusTestResource(TestNode.class)
class LocalApiTest {
    private final String stream = "local" + UUID.randomUUID();
    @Inject LocalApi local;
    @Inject Node node;

    private EventStoreGrpc.EventStoreBlockingStub store() {
        return EventStoreGrpc.newBlockingStub(
                        local.channel(new Caller(new Credentials("", null), "test")))
                .withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    private List<RecordedEvent> read(ReadStreamRequest.Builder request) {
        List<RecordedEvent> events = new ArrayList<>();
        store().readStream(request.build())
                .forEachRemaining(page -> events.addAll(page.getEventsList()));
        return events;
    }

    @Test
    void pagesThatWaitForTheirCallerKeepTheirContent() throws Exception {
        List<String> written =
                IntStream.range(0, 600).mapToObj(i -> (i + " ").repeat(1_000)).toList();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            threads.submit(() ->
                            written.forEach(data ->
                                    store().append(
                                                    Requests.append(
                                                            Requests.event(
                                                                    stream,
                                                                    UUID.randomUUID(),
                                                                    data)))))
                    .get();
        }

        assertThat(
                        read(ReadStreamRequest.newBuilder().setStream(stream)).stream()
                                .map(event -> event.getData().toStringUtf8())
                                .toList()
                                .equals(written))
                .isTrue();
    }

    @Test
    void anErrorKeepsItsDetailsAndHasItsCodeInATrailer() {
        AppendRequest stale =
                Requests.append(stream).toBuilder()
                        .addConditions(Requests.exactly(stream, 3))
                        .build();

        assertThatThrownBy(() -> store().append(stale))
                .isInstanceOfSatisfying(
                        StatusRuntimeException.class,
                        e -> {
                            assertThat(Refusal.from(e).code())
                                    .isEqualTo(ErrorCode.VERSION_CONFLICT);
                            assertThat(Refusal.from(e).metadata())
                                    .containsEntry("current_version", "-1");
                            assertThat(
                                            Objects.requireNonNull(e.getTrailers())
                                                    .get(
                                                            Metadata.Key.of(
                                                                    "ridgeline-error",
                                                                    Metadata
                                                                            .ASCII_STRING_MARSHALLER)))
                                    .isEqualTo("VERSION_CONFLICT");
                        });
    }

    @Test
    void aFilteredSubscriptionTellsTheOrdinalThatItHasPassedAndEndsWithItsCaller()
            throws Exception {
        long wanted = store().append(Requests.append(stream + "-wanted")).getLastOrdinal();
        long other = store().append(Requests.append(stream + "-other")).getLastOrdinal();
        SubscribeRequest request =
                SubscribeRequest.newBuilder()
                        .setAll(SubscribeRequest.AllSource.newBuilder().setOrdered(true))
                        .setFilter(
                                Filter.newBuilder()
                                        .setStreamPattern(stream + "-w")
                                        .setTypePattern("^(?!\\$)"))
                        .build();
        List<Long> ordinals = new ArrayList<>();

        try (Context.CancellableContext call = Context.ROOT.withCancellation()) {
            Iterator<SubscribeFrame> frames = call.call(() -> store().subscribe(request));
            SubscribeFrame frame = frames.next();
            assertThat(frame.getCheckpointOrdinal()).isEqualTo(-1);
            for (; !frame.hasCaughtUp(); frame = frames.next()) {
                frame.getEvents()
                        .getEventsList()
                        .forEach(event -> ordinals.add(event.getOrdinal()));
            }
            assertThat(frame.getCheckpointOrdinal()).isEqualTo(other);
        }

        assertThat(ordinals).containsExactly(wanted);
        await().until(() -> node.features().subscriptions().open().count() == 0);
    }

    @Test
    void metadataHasThePartitionKeyOfItsStream() {
        store().append(
                        AppendRequest.newBuilder()
                                .addEvents(
                                        Requests.event(
                                                        "$$" + stream,
                                                        UUID.randomUUID(),
                                                        "{\"a\": 1}")
                                                .setType("$metadata"))
                                .addEvents(Requests.event(stream, UUID.randomUUID(), "{}"))
                                .addConditions(Requests.noStream("$$" + stream))
                                .build());

        assertThat(read(ReadStreamRequest.newBuilder().setStream("$$" + stream)))
                .map(RecordedEvent::getPartitionKey)
                .containsExactly(stream);
        assertThat(read(ReadStreamRequest.newBuilder().setStream(stream))).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "$$s|$metadata|[]|JSON object",
                "$$s|$metadata|{} {}|JSON object",
                "$$s|$metadata|{a}|JSON object",
                "$$s|T|{}|reserved for metadata",
                "s|$metadata|{}|append it to",
                "$$|$metadata|{}|reserved",
                "$$$groups|$metadata|{}|reserved",
                "$$s|$trim|{}|reserved"
            })
    void onlyMetadataMayHaveReservedNames(String name, String type, String data, String cause) {
        assertThatThrownBy(() ->
                        store().append(
                                        Requests.append(
                                                Requests.event(name, UUID.randomUUID(), data)
                                                        .setType(type))))
                .hasMessageContainingAll("INVALID_ARGUMENT", cause);
    }
}
