package io.ridgeline.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.Direction;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.api.v1.SubscribeRequest.AllSource;
import io.ridgeline.api.v1.SubscribeRequest.PartitionSource;
import io.ridgeline.api.v1.SubscribeRequest.StreamSource;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;
import java.util.function.LongToIntFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests each number in a request at the ends of its range, and around the end of the data. An
/// outcome is the number of events in the response, or the error code.
@QuarkusTest
@QuarkusTestResource(TestNode.class)
class BoundaryValuesTest {
    private static final int EVENTS = 5;
    private static final String BEYOND = "HISTORY_MISMATCH";

    private final String stream = "x-" + UUID.randomUUID();
    private ManagedChannel channel;
    private EventStoreGrpc.EventStoreBlockingStub store;
    private int partition;

    /// The number of events in the partition.
    private int events;

    @BeforeEach
    void fill() {
        channel = TestNode.channel();
        store = EventStoreGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
        for (int i = 0; i < EVENTS; i++) {
            PartitionPosition place = store.append(Requests.append(stream)).getPosition();
            partition = place.getPartition();
            events = (int) place.getSequence() + 1;
        }
    }

    @AfterEach
    void disconnect() {
        channel.shutdownNow();
    }

    /// @param end the number of the next event
    private static void outcomes(long end, LongFunction<String> expected, LongToIntFunction call) {
        Map<Long, String> found = new LinkedHashMap<>();
        Map<Long, String> wanted = new LinkedHashMap<>();
        for (long number :
                new long[] {
                    -1, 0, end - 1, end, end + 1, Long.MAX_VALUE - 1, Long.MAX_VALUE, Long.MIN_VALUE
                }) {
            wanted.put(number, expected.apply(number));
            found.put(number, outcome(() -> call.applyAsInt(number)));
        }
        assertThat(found).isEqualTo(wanted);
    }

    private interface Call {
        int run();
    }

    private static String outcome(Call call) {
        try {
            return Integer.toString(call.run());
        } catch (StatusRuntimeException e) {
            return Requests.errorInfo(e).getReason();
        }
    }

    private static int count(Iterator<ReadResponse> responses) {
        int count = 0;
        while (responses.hasNext()) {
            count += responses.next().getEventsCount();
        }
        return count;
    }

    /// {@return the number of events before `caught_up`}
    private int count(SubscribeRequest.Builder request) {
        Context.CancellableContext context = Context.ROOT.withCancellation();
        Context previous = context.attach();
        try {
            Iterator<SubscribeFrame> frames = store.subscribe(request.build());
            int count = 0;
            SubscribeFrame frame = frames.next();
            while (!frame.hasCaughtUp()) {
                count += frame.getEvents().getEventsCount();
                frame = frames.next();
            }
            return count;
        } finally {
            context.detach(previous);
            context.cancel(null);
        }
    }

    private Position place(long sequence) {
        return Position.newBuilder()
                .addPartitions(
                        PartitionPosition.newBuilder()
                                .setPartition(partition)
                                .setSequence(sequence))
                .build();
    }

    /// {@return the outcome for events from an unsigned number on}
    private static String from(long number, long end) {
        return Long.toString(Long.compareUnsigned(number, end) < 0 ? end - number : 0);
    }

    /// {@return the outcome for events after a signed number that must exist}
    private static String after(long number, long end) {
        return number < -1 ? "INVALID_REQUEST" : number < end ? "" + (end - 1 - number) : BEYOND;
    }

    private static String fromWithin(long number, long end) {
        return Long.compareUnsigned(number, end) <= 0 ? from(number, end) : BEYOND;
    }

    @Test
    void readStreamAcceptsAllNumbers() {
        ReadStreamRequest read = ReadStreamRequest.newBuilder().setStream(stream).build();
        outcomes(
                EVENTS,
                number -> from(number, EVENTS),
                number -> count(store.readStream(read.toBuilder().setFromVersion(number).build())));
        outcomes(
                EVENTS,
                number ->
                        Long.toString(
                                Long.compareUnsigned(number, EVENTS) < 0 ? number + 1 : EVENTS),
                number ->
                        count(
                                store.readStream(
                                        read.toBuilder()
                                                .setFromVersion(number)
                                                .setDirection(Direction.BACKWARD)
                                                .build())));
        outcomes(
                EVENTS,
                number -> Long.toString(Long.compareUnsigned(number, EVENTS) > 0 ? EVENTS : number),
                number -> count(store.readStream(read.toBuilder().setLimit(number).build())));
        outcomes(
                events,
                number -> number < -1 ? "INVALID_REQUEST" : number < events ? "" + EVENTS : BEYOND,
                number ->
                        count(
                                store.readStream(
                                        read.toBuilder()
                                                .setConsistency(Consistency.SESSION)
                                                .setAfter(place(number))
                                                .build())));
        outcomes(
                events,
                number ->
                        number < -1 || number >= events
                                ? after(number, events)
                                : Long.toString(Math.min(EVENTS, events - 1 - number)),
                number ->
                        count(
                                store.readStream(
                                        read.toBuilder().setStartAfter(place(number)).build())));
    }

    @Test
    void readPartitionAcceptsAllNumbers() {
        ReadPartitionRequest read =
                ReadPartitionRequest.newBuilder().setPartition(partition).build();
        outcomes(
                events,
                number -> from(number, events),
                number ->
                        count(
                                store.readPartition(
                                        read.toBuilder().setFromSequence(number).build())));
        outcomes(
                events,
                number -> after(number, events),
                number ->
                        count(
                                store.readPartition(
                                        read.toBuilder().setStartAfter(place(number)).build())));
        outcomes(
                4,
                number -> number >= 0 && number < 4 ? "0" : "NOT_FOUND",
                number ->
                        count(
                                store.readPartition(
                                        read.toBuilder()
                                                .setPartition(unsigned(number))
                                                .setFromSequence(Long.MAX_VALUE)
                                                .build())));
    }

    /// {@return the corresponding boundary value of a 32-bit number}
    private static int unsigned(long number) {
        return number > Integer.MAX_VALUE
                ? Integer.MAX_VALUE - (int) (Long.MAX_VALUE - number)
                : number < Integer.MIN_VALUE ? Integer.MIN_VALUE : (int) number;
    }

    @Test
    void readAllAcceptsAllNumbers() {
        outcomes(
                events,
                number -> after(number, events),
                number ->
                        count(
                                store.readAll(
                                        ReadAllRequest.newBuilder()
                                                .addPartitions(partition)
                                                .setAfter(place(number))
                                                .build())));
        outcomes(
                events,
                number -> number < -1 ? "INVALID_REQUEST" : number < events ? "" + events : BEYOND,
                number ->
                        count(
                                store.readAll(
                                        ReadAllRequest.newBuilder()
                                                .addPartitions(partition)
                                                .setConsistency(Consistency.SESSION)
                                                .setVisible(place(number))
                                                .build())));
    }

    @Test
    void getEventAcceptsAllNumbers() {
        RecordedEvent event =
                store.readStream(ReadStreamRequest.newBuilder().setStream(stream).build())
                        .next()
                        .getEvents(0);
        outcomes(
                events,
                number -> number < -1 ? "INVALID_REQUEST" : number < events ? "0" : BEYOND,
                number ->
                        (int)
                                store.getEvent(
                                                GetEventRequest.newBuilder()
                                                        .setId(event.getId())
                                                        .setPartitionKey(stream)
                                                        .setVisible(place(number))
                                                        .build())
                                        .getEvent()
                                        .getVersion());
    }

    @Test
    void subscribeAcceptsAllNumbers() {
        StreamSource ofStream = StreamSource.newBuilder().setStream(stream).build();
        outcomes(
                EVENTS,
                number -> fromWithin(number, EVENTS),
                number ->
                        count(
                                SubscribeRequest.newBuilder()
                                        .setStream(ofStream.toBuilder().setFromVersion(number))));
        outcomes(
                events,
                number ->
                        number < -1 || number >= events
                                ? after(number, events)
                                : Long.toString(Math.min(EVENTS, events - 1 - number)),
                number ->
                        count(
                                SubscribeRequest.newBuilder()
                                        .setStream(ofStream.toBuilder().setAfter(place(number)))));
        PartitionSource ofPartition = PartitionSource.newBuilder().setPartition(partition).build();
        outcomes(
                events,
                number -> fromWithin(number, events),
                number ->
                        count(
                                SubscribeRequest.newBuilder()
                                        .setPartition(
                                                ofPartition.toBuilder().setFromSequence(number))));
        outcomes(
                events,
                number -> after(number, events),
                number ->
                        count(
                                SubscribeRequest.newBuilder()
                                        .setPartition(
                                                ofPartition.toBuilder().setAfter(place(number)))));
        outcomes(
                events,
                number -> after(number, events),
                number ->
                        count(
                                SubscribeRequest.newBuilder()
                                        .setAll(
                                                AllSource.newBuilder()
                                                        .addPartitions(partition)
                                                        .setAfter(place(number)))));
        outcomes(
                EVENTS,
                number -> Integer.toString(EVENTS),
                number ->
                        count(
                                SubscribeRequest.newBuilder()
                                        .setStream(ofStream)
                                        .setCheckpointEvents(unsigned(number))));
    }

    @Test
    void appendAcceptsAllNumbers() {
        outcomes(
                EVENTS,
                // Each successful append makes the next number the current version.
                number ->
                        number < 0
                                ? "INVALID_REQUEST"
                                : number >= EVENTS - 1 && number <= EVENTS + 1
                                        ? Long.toString(number + 1)
                                        : "VERSION_CONFLICT",
                number ->
                        (int)
                                store.append(
                                                Requests.append(stream).toBuilder()
                                                        .addConditions(
                                                                Requests.exactly(stream, number))
                                                        .build())
                                        .getStreams(0)
                                        .getLastVersion());
        String missing = stream + "-missing";
        outcomes(
                0,
                number -> number < 0 ? "INVALID_REQUEST" : "VERSION_CONFLICT",
                number ->
                        store.append(
                                        Requests.append(missing).toBuilder()
                                                .addConditions(Requests.exactly(missing, number))
                                                .build())
                                .getStreamsCount());
        outcomes(
                1,
                // Long timeouts are shortened.
                _ -> "1",
                number ->
                        store.append(
                                        Requests.append(stream).toBuilder()
                                                // A timeout of a few milliseconds may expire before
                                                // the answer.
                                                .setTimeoutMillis(
                                                        number > 0 && number <= 2
                                                                ? 10_000
                                                                : unsigned(number))
                                                .build())
                                .getStreamsCount());
        for (long number : new long[] {-1, 1, Long.MAX_VALUE, Long.MIN_VALUE}) {
            UUID id = UUID.randomUUID();
            store.append(
                    Requests.append(
                            Requests.event(stream, id, "{}")
                                    .setCreatedMicros(number)
                                    .setSchemaId(unsigned(number))));
            RecordedEvent event =
                    store.getEvent(GetEventRequest.newBuilder().setId(Requests.bytes(id)).build())
                            .getEvent();
            assertThat(event.getCreatedMicros()).isEqualTo(number);
            assertThat(event.getSchemaId()).isEqualTo(unsigned(number));
        }
    }
}
