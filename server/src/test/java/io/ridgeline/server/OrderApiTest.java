package io.ridgeline.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;
import static org.awaitility.Awaitility.await;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.Direction;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.OrderStart;
import io.ridgeline.api.v1.PartitionPosition;
import io.ridgeline.api.v1.Position;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.spi.event.Ordinals;
import io.ridgeline.spi.storage.LogPosition;
import jakarta.inject.Inject;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// The cluster order on one node. Each test sees only the streams with its own prefix.
@QuarkusTest
@QuarkusTestResource(TestNode.class)
class OrderApiTest {
    private final String prefix = "order" + UUID.randomUUID().toString().substring(0, 8) + "-";
    private final Filter own = Filter.newBuilder().addStreamPrefixes(prefix).build();
    private final Context.CancellableContext subscriptions = Context.ROOT.withCancellation();
    @Inject Node node;
    private ManagedChannel channel;
    private EventStoreGrpc.EventStoreBlockingStub store;
    private int streams;

    @BeforeEach
    void connect() {
        channel = TestNode.channel();
        store = EventStoreGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS);
    }

    @AfterEach
    void disconnect() {
        subscriptions.cancel(null);
        channel.shutdownNow();
        await().until(() -> node.features().subscriptions().count() == 0);
    }

    /// {@return the ordinals of some appends, each to a new stream}
    private List<Long> append(int count) {
        return IntStream.range(0, count)
                .mapToObj(_ -> store.append(Requests.append(prefix + streams++)).getLastOrdinal())
                .toList();
    }

    private ReadAllRequest.Builder ordered() {
        return ReadAllRequest.newBuilder().setFilter(own).setOrdered(true);
    }

    private List<ReadResponse> responses(ReadAllRequest.Builder request) {
        List<ReadResponse> responses = new ArrayList<>();
        store.readAll(request.build()).forEachRemaining(responses::add);
        return responses;
    }

    private List<RecordedEvent> events(ReadAllRequest.Builder request) {
        return responses(request).stream().flatMap(each -> each.getEventsList().stream()).toList();
    }

    private List<Long> read(ReadAllRequest.Builder request) {
        return events(request).stream().map(RecordedEvent::getOrdinal).toList();
    }

    private Iterator<SubscribeFrame> subscribe(SubscribeRequest.AllSource.Builder source) {
        Context previous = subscriptions.attach();
        try {
            return store.subscribe(
                    SubscribeRequest.newBuilder()
                            .setAll(source.setOrdered(true))
                            .setFilter(own)
                            .build());
        } finally {
            subscriptions.detach(previous);
        }
    }

    private static List<SubscribeFrame> take(Iterator<SubscribeFrame> frames, int events) {
        List<SubscribeFrame> taken = new ArrayList<>();
        while (ordinals(taken).size() < events) {
            taken.add(frames.next());
        }
        return taken;
    }

    private static List<Long> ordinals(List<SubscribeFrame> frames) {
        return frames.stream()
                .flatMap(each -> each.getEvents().getEventsList().stream())
                .map(RecordedEvent::getOrdinal)
                .toList();
    }

    private static OrderStart.Builder at(String checkpoint) {
        return OrderStart.newBuilder().setOpaqueCheckpoint(checkpoint);
    }

    private static void assertRefused(String reason, String message, Runnable call) {
        StatusRuntimeException e = catchThrowableOfType(StatusRuntimeException.class, call::run);
        assertThat(e).hasMessageContaining(message);
        assertThat(Requests.errorInfo(e).getReason()).isEqualTo(reason);
    }

    @Test
    void aReplayFollowsTheOrderOfTheAppendsWithAndWithoutTheGuarantee() {
        List<Long> appended = append(40);

        assertThat(appended).isSorted().doesNotHaveDuplicates();
        for (boolean ordered : List.of(false, true)) {
            assertThat(read(ordered().setOrdered(ordered))).isEqualTo(appended);
            assertThat(read(ordered().setOrdered(ordered).setDirection(Direction.BACKWARD)))
                    .isEqualTo(appended.reversed());
        }
        assertThat(read(ordered().clearFilter())).isSorted().containsSubsequence(appended);
    }

    @Test
    void aReadBeginsAtAnOrdinalOrATimeInBothDirections() {
        List<Long> appended = append(9);
        OrderStart ordinal = OrderStart.newBuilder().setOrdinal(appended.get(4)).build();
        OrderStart time =
                OrderStart.newBuilder()
                        .setCommitMicros(events(ordered()).get(4).getCommitMicros())
                        .build();

        assertThat(read(ordered().setStart(ordinal))).isEqualTo(appended.subList(5, 9));
        assertThat(read(ordered().setStart(time))).isEqualTo(appended.subList(4, 9));
        assertThat(read(ordered().setStart(ordinal).setDirection(Direction.BACKWARD)))
                .isEqualTo(appended.subList(0, 4).reversed());
        assertThat(read(ordered().setStart(time).setDirection(Direction.BACKWARD)))
                .isEqualTo(appended.subList(0, 5).reversed());
        assertThat(read(ordered().setStart(OrderStart.newBuilder().setOrdinal(Long.MAX_VALUE))))
                .isEmpty();
        assertThat(
                        read(
                                ordered()
                                        .setStart(
                                                OrderStart.newBuilder()
                                                        .setCommitMicros(Long.MAX_VALUE))
                                        .setDirection(Direction.BACKWARD)))
                .isEqualTo(appended.reversed());
    }

    @ParameterizedTest
    @EnumSource(
            value = Direction.class,
            names = {"FORWARD", "BACKWARD"})
    void checkpointsPageThroughAllEvents(Direction direction) {
        List<Long> appended = append(10);
        List<Long> read = new ArrayList<>();
        String checkpoint = "";
        for (int page = 0; page < 5; page++) {
            for (ReadResponse response :
                    responses(
                            ordered()
                                    .setDirection(direction)
                                    .setLimit(3)
                                    .setStart(at(checkpoint)))) {
                response.getEventsList().forEach(event -> read.add(event.getOrdinal()));
                checkpoint = response.getOpaqueCheckpoint();
                assertThat(checkpoint).matches("[A-Za-z0-9_-]{20,60}");
            }
        }
        assertThat(read).isEqualTo(direction == Direction.FORWARD ? appended : appended.reversed());
    }

    /// A reader without the order may have been far ahead in one partition.
    @Test
    void aStoredPositionYieldsEachRemainingEventOnceAndThenAShortCheckpoint() {
        append(20);
        List<RecordedEvent> all = events(ordered());
        RecordedEvent place = all.get(14);
        Position position =
                Position.newBuilder()
                        .addPartitions(
                                PartitionPosition.newBuilder()
                                        .setPartition(place.getPartition())
                                        .setSequence(place.getSequence()))
                        .build();
        List<Long> remaining =
                all.stream()
                        .filter(each ->
                                each.getPartition() != place.getPartition()
                                        || each.getSequence() > place.getSequence())
                        .map(RecordedEvent::getOrdinal)
                        .toList();

        List<Long> read = new ArrayList<>();
        List<String> checkpoints = new ArrayList<>();
        ReadAllRequest.Builder request = ordered().setAfter(position);
        for (int page = 0; page < remaining.size(); page++) {
            List<ReadResponse> responses = responses(request.setLimit(1));
            responses.forEach(
                    each -> each.getEventsList().forEach(event -> read.add(event.getOrdinal())));
            checkpoints.add(responses.getLast().getOpaqueCheckpoint());
            request = ordered().setStart(at(checkpoints.getLast()));
        }

        assertThat(read).isEqualTo(remaining);
        assertThat(checkpoints.getFirst().length()).isGreaterThan(checkpoints.getLast().length());
        assertThat(read(ordered().setStart(at(checkpoints.getLast())))).isEmpty();
    }

    @Test
    void aSubscriberGetsOldAndNewEventsInOrderAndResumesAfterAnyFrame() {
        List<Long> appended = new ArrayList<>(append(10));
        Iterator<SubscribeFrame> live = subscribe(SubscribeRequest.AllSource.newBuilder());
        List<SubscribeFrame> frames = take(live, 10);
        for (int i = 0; i < 5; i++) {
            appended.addAll(append(2));
            frames.addAll(take(live, 2));
        }

        assertThat(ordinals(frames)).isEqualTo(appended);
        assertThat(frames.getFirst().hasHeartbeat()).isTrue();
        for (int i = 1; i < frames.size(); i++) {
            List<Long> rest = ordinals(frames.subList(i, frames.size()));
            Iterator<SubscribeFrame> resumed =
                    subscribe(
                            SubscribeRequest.AllSource.newBuilder()
                                    .setStart(at(frames.get(i - 1).getOpaqueCheckpoint())));
            assertThat(ordinals(take(resumed, rest.size()))).isEqualTo(rest);
        }
    }

    @Test
    void aSubscriberFromTheEndGetsOnlyNewEvents() {
        append(3);
        Iterator<SubscribeFrame> frames =
                subscribe(
                        SubscribeRequest.AllSource.newBuilder()
                                .setEnd(SubscribeRequest.End.getDefaultInstance()));
        String first = frames.next().getOpaqueCheckpoint();
        List<Long> appended = append(3);

        assertThat(ordinals(take(frames, 3))).isEqualTo(appended);
        assertThat(read(ordered().setStart(at(first)))).isEqualTo(appended);
    }

    @Test
    void anIdleSubscriberGetsHeartbeatsAndNoLogGrows() {
        Iterator<SubscribeFrame> frames = subscribe(SubscribeRequest.AllSource.newBuilder());
        append(1);
        take(frames, 1);
        List<LogPosition> before = watermarks();

        read(ordered());
        SubscribeFrame frame = frames.next();
        while (!frame.hasHeartbeat()) {
            frame = frames.next();
        }

        assertThat(frame.getHeartbeat().getStalledPartitionsList()).isEmpty();
        assertThat(watermarks()).isEqualTo(before);
    }

    private List<LogPosition> watermarks() {
        return node.features().context().partitions().all().stream()
                .map(each -> each.published().watermark())
                .toList();
    }

    @Test
    void anAppendFollowsTheOrdinalThatItNamesUnlessThatIsFarAhead() {
        long ahead = append(1).getFirst() + Ordinals.spanOf(20_000);
        AppendRequest request =
                Requests.append(prefix + "effect").toBuilder().setAfterOrdinal(ahead).build();

        long ordinal = store.append(request).getLastOrdinal();

        assertThat(ordinal).isGreaterThan(ahead);
        assertThat(store.append(request).getLastOrdinal()).as("a repeat").isEqualTo(ordinal);
        for (long wrong :
                List.of(-1L, ahead + Ordinals.spanOf(TimeUnit.HOURS.toMicros(1)), Long.MAX_VALUE)) {
            assertRefused(
                    "INVALID_REQUEST",
                    "after_ordinal",
                    () ->
                            store.append(
                                    Requests.append(prefix + "wrong").toBuilder()
                                            .setAfterOrdinal(wrong)
                                            .build()));
        }
    }

    @Test
    void aDamagedCheckpointIsRefusedButWhiteSpaceAroundItIsIgnored() {
        List<Long> appended = append(2);
        String checkpoint = responses(ordered().setLimit(1)).getLast().getOpaqueCheckpoint();

        assertThat(read(ordered().setStart(at(" " + checkpoint + "\r\n"))))
                .isEqualTo(appended.subList(1, 2));
        for (String damaged :
                List.of(
                        "0:0:1",
                        "AQ",
                        checkpoint.substring(0, checkpoint.length() - 4),
                        checkpoint.substring(0, 5)
                                + (checkpoint.charAt(5) == 'A' ? 'B' : 'A')
                                + checkpoint.substring(6))) {
            assertRefused(
                    "INVALID_REQUEST",
                    "start.opaque_checkpoint",
                    () -> read(ordered().setStart(at(damaged))));
        }
    }
}
