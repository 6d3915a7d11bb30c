package io.ridgeline.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.google.rpc.ErrorInfo;
import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.quarkus.test.common.QuarkusTestResource;
import io.quarkus.test.junit.QuarkusTest;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.Direction;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.FinishUpgradeRequest;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.GetStatusRequest;
import io.ridgeline.api.v1.PartitionStatus;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.SkipEventRequest;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.api.v1.Tag;
import io.ridgeline.api.v1.TransferPartitionRequest;
import io.ridgeline.engine.Protocol;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@QuarkusTest
@QuarkusTestResource(TestNode.class)
class AdminApiTest {
    private final String stream = "s-" + UUID.randomUUID();
    private ManagedChannel channel;
    private EventStoreGrpc.EventStoreBlockingStub store;
    private AdminGrpc.AdminBlockingStub admin;

    @BeforeEach
    void connect() {
        channel = TestNode.channel();
        store = EventStoreGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
        admin = AdminGrpc.newBlockingStub(channel).withDeadlineAfter(20, TimeUnit.SECONDS);
        // A new log has no version before its first coordinator.
        Awaitility.await("the newest log version")
                .until(() ->
                        admin
                                .getStatus(GetStatusRequest.getDefaultInstance())
                                .getPartitionsList()
                                .stream()
                                .mapToInt(PartitionStatus::getLogVersion)
                                .allMatch(version -> version == Protocol.VERSIONS.max()));
    }

    @AfterEach
    void disconnect() {
        channel.shutdownNow();
    }

    /// Appends a transaction with three events of the stream, which have a tag.
    private AppendRequest append() {
        AppendRequest.Builder request = AppendRequest.newBuilder();
        for (int i = 0; i < 3; i++) {
            request.addEvents(
                    Requests.event(stream, UUID.randomUUID(), "data-" + i)
                            .addTags(Tag.newBuilder().setKey("k").setValue("v")));
        }
        store.append(request.build());
        return request.build();
    }

    private static SkipEventRequest skip(RecordedEvent event) {
        return SkipEventRequest.newBuilder()
                .setPartition(event.getPartition())
                .setHistory(event.getHistory())
                .setSequence(event.getSequence())
                .setReason("too large")
                .build();
    }

    private static List<RecordedEvent> events(Iterator<ReadResponse> responses) {
        List<RecordedEvent> events = new ArrayList<>();
        responses.forEachRemaining(response -> events.addAll(response.getEventsList()));
        return events;
    }

    private List<RecordedEvent> read(Direction direction) {
        return events(
                store.readStream(
                        ReadStreamRequest.newBuilder()
                                .setStream(stream)
                                .setDirection(direction)
                                .build()));
    }

    private static RecordedEvent placeholder(RecordedEvent event) {
        return event.toBuilder().setType("$skipped").clearData().clearTags().build();
    }

    @Test
    void aSkippedEventIsReplacedWhereverItIsRead() {
        AppendRequest appended = append();
        List<RecordedEvent> before = read(Direction.FORWARD);
        RecordedEvent hidden = placeholder(before.get(1));
        admin.skipEvent(skip(before.get(1)));
        List<RecordedEvent> after = List.of(before.get(0), hidden, before.get(2));
        assertThat(read(Direction.FORWARD)).isEqualTo(after);
        assertThat(read(Direction.BACKWARD)).isEqualTo(after.reversed());
        assertThat(
                        events(
                                store.readPartition(
                                        ReadPartitionRequest.newBuilder()
                                                .setPartition(hidden.getPartition())
                                                .setFromSequence(hidden.getSequence())
                                                .setLimit(1)
                                                .build())))
                .containsExactly(hidden);
        GetEventRequest find = GetEventRequest.newBuilder().setId(hidden.getId()).build();
        assertThat(store.getEvent(find).getEvent()).isEqualTo(hidden);
        assertThat(store.getEvent(find.toBuilder().setPartitionKey(stream).build()).getEvent())
                .isEqualTo(hidden);
        AppendResponse again = store.append(appended);
        assertThat(again.getDuplicate()).isTrue();
        assertThat(again.getFirstSequence()).isEqualTo(before.getFirst().getSequence());
    }

    @Test
    void severalEventsCanBeSkippedAtOnceAndRepeatedly() {
        append();
        List<RecordedEvent> before = read(Direction.FORWARD);
        for (RecordedEvent event : before) {
            admin.skipEvent(skip(event));
            admin.skipEvent(skip(event));
        }
        assertThat(read(Direction.FORWARD))
                .isEqualTo(before.stream().map(AdminApiTest::placeholder).toList());
    }

    private List<RecordedEvent> subscribed(Filter.Builder filter) {
        Iterator<SubscribeFrame> frames =
                store.subscribe(
                        SubscribeRequest.newBuilder()
                                .setAll(SubscribeRequest.AllSource.getDefaultInstance())
                                .setFilter(filter.addStreamPrefixes(stream))
                                .build());
        List<RecordedEvent> events = new ArrayList<>();
        while (true) {
            SubscribeFrame frame = frames.next();
            if (frame.hasCaughtUp()) {
                return events;
            }
            events.addAll(frame.getEvents().getEventsList());
        }
    }

    @Test
    void filtersSeeThePlaceholderInsteadOfTheEvent() {
        append();
        List<RecordedEvent> before = read(Direction.FORWARD);
        RecordedEvent hidden = placeholder(before.get(0));
        admin.skipEvent(skip(before.get(0)));
        assertThat(subscribed(Filter.newBuilder()))
                .containsExactly(hidden, before.get(1), before.get(2));
        assertThat(subscribed(Filter.newBuilder().addTypes("$skipped"))).containsExactly(hidden);
        assertThat(subscribed(Filter.newBuilder().addTypes("happened")))
                .isEqualTo(before.subList(1, 3));
        assertThat(
                        subscribed(
                                Filter.newBuilder()
                                        .addTags(Tag.newBuilder().setKey("k").setValue("v"))))
                .isEqualTo(before.subList(1, 3));
    }

    private static void isRefused(String code, String message, ThrowingCallable command) {
        StatusRuntimeException failure =
                catchThrowableOfType(StatusRuntimeException.class, command);
        ErrorInfo info = Requests.errorInfo(failure);
        assertThat(info.getReason()).as("%s", failure).isEqualTo(code);
        assertThat(failure.getStatus().getDescription()).contains(message);
    }

    @Test
    void wrongCommandsAreRefusedWithTheReason() {
        append();
        SkipEventRequest skip = skip(read(Direction.FORWARD).getFirst());
        isRefused(
                "HISTORY_MISMATCH",
                "is in history 0",
                () -> admin.skipEvent(skip.toBuilder().setHistory(1).build()));
        isRefused(
                "NOT_FOUND",
                "has no event with sequence 1000000",
                () -> admin.skipEvent(skip.toBuilder().setSequence(1_000_000).build()));
        isRefused(
                "TOO_LARGE",
                "501 characters",
                () -> admin.skipEvent(skip.toBuilder().setReason("x".repeat(501)).build()));
        isRefused(
                "INVALID_REQUEST",
                "choose one of n1",
                () ->
                        admin.transferPartition(
                                TransferPartitionRequest.newBuilder().setNode("n2").build()));
    }

    @Test
    void commandsThatChangeNothingSucceed() {
        TransferPartitionRequest transfer =
                TransferPartitionRequest.newBuilder().setPartition(2).setNode("n1").build();
        admin.transferPartition(transfer);
        admin.transferPartition(transfer.toBuilder().setForce(true).build());
        admin.finishUpgrade(FinishUpgradeRequest.newBuilder().setPartition(2).build());
        assertThat(
                        admin.getStatus(GetStatusRequest.getDefaultInstance())
                                .getPartitions(2)
                                .getCoordinator())
                .isEqualTo("n1");
    }
}
