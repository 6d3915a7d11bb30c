package io.ridgeline.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.Direction;
import io.ridgeline.api.v1.ErrorCode;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.runtime.access.Caller;
import io.ridgeline.runtime.access.Credentials;
import io.ridgeline.runtime.call.UnaryResponses;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.memory.MemoryUse;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.node.service.NodeAssembly;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.store.Store;
import io.ridgeline.runtime.wire.StoredEvent;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// The door of the fronts, and the features of the node that they rely on.
@QuarkusTest
@QuarkusTestResource(TestNode.class)
class StoreTest {
    private final String stream = "local" + UUID.randomUUID();
    private final ManagedChannel channel = TestNode.channel();

    @Inject NodeAssembly assembly;
    @Inject Node node;

    private MemoryShare memory() {
        return node.features().memory().share(MemoryUse.SUBSCRIPTIONS);
    }

    private EventStoreGrpc.EventStoreBlockingStub store() {
        return EventStoreGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    private List<RecordedEvent> read(ReadStreamRequest.Builder request) {
        List<RecordedEvent> events = new ArrayList<>();
        store().readStream(request.build())
                .forEachRemaining(page -> events.addAll(page.getEventsList()));
        return events;
    }

    @AfterEach
    void close() {
        channel.shutdownNow();
    }

    private Store door() {
        return assembly.stores().logIn(new Caller(new Credentials("", null), "test"));
    }

    @Test
    void appendsKeepTheirOrderAlthoughNoneWaitsForAnother() throws Exception {
        Store door = door();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<CompletableFuture<AppendResponse>> results =
                    threads.submit(() ->
                                    IntStream.range(0, 200)
                                            .mapToObj(_ -> door.append(Requests.append(stream)))
                                            .toList())
                            .get();

            assertThat(results)
                    .map(result -> result.join().getStreams(0).getFirstVersion())
                    .isEqualTo(LongStream.range(0, 200).boxed().toList());
        }
    }

    @Test
    void aRefusedAppendHoldsUpNoOther() {
        Store door = door();
        CompletableFuture<?> malformed = door.append(new byte[] {-1});
        CompletableFuture<?> stale =
                door.append(
                        Requests.append(stream).toBuilder()
                                .addConditions(Requests.exactly(stream, 3))
                                .build());
        door.append(Requests.append(stream)).join();

        assertThat(
                        Stream.of(malformed, stale)
                                .map(result ->
                                        result.handle((_, failure) ->
                                                        UnaryResponses.refusal(failure).code())
                                                .join()))
                .containsExactly(ErrorCode.INVALID_REQUEST, ErrorCode.VERSION_CONFLICT);
    }

    @Test
    void aReadGivesItsMemoryBack() {
        ScanRequest last =
                ScanRequest.of(
                        ReadStreamRequest.newBuilder()
                                .setStream(stream)
                                .setDirection(Direction.BACKWARD)
                                .setLimit(1)
                                .build());
        assertThat(door().first(last, StoredEvent::ordinal).join()).isEmpty();
        long ordinal = store().append(Requests.append(stream)).getLastOrdinal();

        assertThat(door().first(last, StoredEvent::ordinal).join()).contains(ordinal);
        await().until(() -> memory().usedBytes() == 0);
    }

    @Test
    void readsHaveMemoryThatSubscriptionsCannotTakeAndSoHaveAppends() {
        MemoryShare memory = memory();
        await().until(() -> memory.usedBytes() == 0);
        long ofSubscribers = memory.limitBytes() / 8 * 7;
        long ofReaders = memory.limitBytes() / 32 * 3;
        store().append(Requests.append(stream));
        SubscribeRequest subscription =
                SubscribeRequest.newBuilder()
                        .setStream(SubscribeRequest.StreamSource.newBuilder().setStream(stream))
                        .build();
        memory.take(ofSubscribers);
        try {
            assertThatThrownBy(() -> store().subscribe(subscription).next())
                    .hasMessageContainingAll(
                            "RESOURCE_EXHAUSTED", "no memory for another subscription");
            assertThat(read(ReadStreamRequest.newBuilder().setStream(stream))).hasSize(1);

            memory.take(ofReaders);
            assertThatThrownBy(() -> read(ReadStreamRequest.newBuilder().setStream(stream)))
                    .hasMessageContainingAll("RESOURCE_EXHAUSTED", "no memory for another call");
            store().append(Requests.append(stream));
        } finally {
            memory.release(ofSubscribers + ofReaders);
        }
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
                            assertThat(Requests.errorInfo(e).getReason())
                                    .isEqualTo("VERSION_CONFLICT");
                            assertThat(Requests.errorInfo(e).getMetadataMap())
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
        await().until(() -> node.features().subscriptions().count() == 0);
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
