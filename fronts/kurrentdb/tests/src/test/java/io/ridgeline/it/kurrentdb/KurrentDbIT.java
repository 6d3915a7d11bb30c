package io.ridgeline.it.kurrentdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.assertj.core.api.Assertions.tuple;

import com.google.protobuf.ByteString;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.kurrent.dbclient.AppendStreamRequest;
import io.kurrent.dbclient.AppendToStreamOptions;
import io.kurrent.dbclient.DeleteStreamOptions;
import io.kurrent.dbclient.EventData;
import io.kurrent.dbclient.KurrentDBClient;
import io.kurrent.dbclient.KurrentDBConnectionString;
import io.kurrent.dbclient.Position;
import io.kurrent.dbclient.ReadAllOptions;
import io.kurrent.dbclient.ReadResult;
import io.kurrent.dbclient.ReadStreamOptions;
import io.kurrent.dbclient.RecordedEvent;
import io.kurrent.dbclient.ResolvedEvent;
import io.kurrent.dbclient.StreamDeletedException;
import io.kurrent.dbclient.StreamMetadata;
import io.kurrent.dbclient.StreamNotFoundException;
import io.kurrent.dbclient.StreamState;
import io.kurrent.dbclient.SubscribeToAllOptions;
import io.kurrent.dbclient.SubscribeToStreamOptions;
import io.kurrent.dbclient.Subscription;
import io.kurrent.dbclient.SubscriptionFilter;
import io.kurrent.dbclient.SubscriptionListener;
import io.kurrent.dbclient.WriteResult;
import io.kurrent.dbclient.WrongExpectedVersionException;
import io.kurrent.dbclient.proto.gossip.GossipGrpc;
import io.kurrent.dbclient.proto.shared.Shared;
import io.kurrent.dbclient.proto.streams.StreamsGrpc;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.AppendReq;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadReq;
import io.ridgeline.client.Erase;
import io.ridgeline.client.GroupMember;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.client.Source;
import io.ridgeline.it.events.GrpcError;
import io.ridgeline.it.process.Command;
import io.ridgeline.it.process.KurrentDbNodeJs;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.KurrentDbCalls;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.awaitility.Awaitility;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;

/// The published Java and Node.js clients of KurrentDB with one node.
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KurrentDbIT {
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final Path folder = TestEnvironment.folder(KurrentDbIT.class, "node");

    /// Has several event loops, like a node on a larger machine.
    private final Node node = Node.on(folder.resolve("data")).eventLoops(3).start();

    private final KurrentDBClient client = connect(node);
    private final RidgelineClient ridgeline = RidgelineClient.connect("127.0.0.1:" + node.port());

    private static String url(Node node) {
        return "kurrentdb://127.0.0.1:" + node.port() + "?tls=false&defaultDeadline=60000";
    }

    private static KurrentDBClient connect(Node node) {
        return KurrentDBClient.create(
                KurrentDBConnectionString.parseOrThrow(url(node) + "&gossipTimeout=60000"));
    }

    @AfterAll
    void stop() {
        client.shutdown().join();
        ridgeline.close();
        String log = node.log();
        node.close();
        assertThat(log).doesNotContain(" ERROR ");
    }

    private static EventData event(String type) {
        return EventData.builderAsJson(type, "{}".getBytes(UTF_8)).build();
    }

    private static EventData[] events(int count) {
        return Stream.generate(() -> event("Happened")).limit(count).toArray(EventData[]::new);
    }

    private WriteResult append(String stream, StreamState expected, EventData... events) {
        return client.appendToStream(
                        stream, AppendToStreamOptions.get().streamState(expected), events)
                .join();
    }

    private static StreamState at(long revision) {
        return StreamState.streamRevision(revision);
    }

    private static List<RecordedEvent> eventsOf(CompletableFuture<ReadResult> read) {
        return read.join().getEvents().stream().map(ResolvedEvent::getEvent).toList();
    }

    private List<Long> revisions(String stream, ReadStreamOptions options) {
        return eventsOf(client.readStream(stream, options)).stream()
                .map(RecordedEvent::getRevision)
                .toList();
    }

    private List<Long> revisions(String stream) {
        return revisions(stream, ReadStreamOptions.get());
    }

    private static Throwable failureOf(ThrowingCallable call) {
        return Objects.requireNonNull(
                Objects.requireNonNull(catchThrowable(call), "no failure").getCause());
    }

    private static void assertConflict(
            ThrowingCallable call, StreamState expected, StreamState actual) {
        // The client 1.1.0 misreads an append's expectation of no stream as revision 0.
        StreamState reported = expected.equals(StreamState.noStream()) ? at(0) : expected;
        assertThat(failureOf(call))
                .isInstanceOfSatisfying(
                        WrongExpectedVersionException.class,
                        wrong ->
                                assertThat(
                                                List.of(
                                                        wrong.getExpectedState(),
                                                        wrong.getActualState()))
                                        .containsExactly(reported, actual));
    }

    private static void assertRefused(ThrowingCallable call, Status.Code code, String message) {
        Status status = Status.fromThrowable(failureOf(call));
        assertThat(status.getDescription()).contains(message);
        assertThat(status.getCode()).isEqualTo(code);
    }

    @Test
    void eachKindOfExpectedRevisionIsChecked() {
        assertConflict(
                () -> append("kinds", StreamState.streamExists(), events(1)),
                StreamState.streamExists(),
                StreamState.noStream());
        assertConflict(() -> append("kinds", at(0), events(1)), at(0), StreamState.noStream());
        assertThat(append("kinds", StreamState.noStream()).getNextExpectedRevision())
                .isEqualTo(StreamState.noStream());

        assertThat(
                        Stream.of(
                                StreamState.noStream(),
                                StreamState.streamExists(),
                                StreamState.any(),
                                at(5)))
                .extracting(
                        expected -> append("kinds", expected, events(2)).getNextExpectedRevision())
                .containsExactly(at(1), at(3), at(5), at(7));

        assertConflict(
                () -> append("kinds", StreamState.noStream(), events(1)),
                StreamState.noStream(),
                at(7));
        assertConflict(() -> append("kinds", at(6), events(1)), at(6), at(7));
        assertConflict(() -> append("kinds", at(8)), at(8), at(7));
    }

    @Test
    void aRepeatGetsTheFirstResult() {
        EventData[] first = events(2);
        EventData[] second = events(2);
        WriteResult created = append("repeated", StreamState.noStream(), first);
        WriteResult continued = append("repeated", at(1), second);

        assertThat(append("repeated", StreamState.noStream(), first))
                .usingRecursiveComparison()
                .isEqualTo(created);
        assertThat(Stream.of(at(1), StreamState.any(), StreamState.streamExists()))
                .allSatisfy(expected ->
                        assertThat(append("repeated", expected, second))
                                .usingRecursiveComparison()
                                .isEqualTo(continued));
        assertThat(append("repeated", at(0), first[1]).getNextExpectedRevision()).isEqualTo(at(1));
        assertThat(revisions("repeated")).hasSize(4);
    }

    @Test
    void anIdInAnotherPlaceOrWithOtherContentIsNeverAcknowledged() {
        EventData[] old = events(2);
        append("reused", StreamState.noStream(), old);
        EventData changed =
                EventData.builderAsJson(old[0].getEventId(), "Other", "{}".getBytes(UTF_8)).build();

        assertConflict(() -> append("reused", at(0), old[0]), at(0), at(1));
        assertConflict(
                () -> append("reused", StreamState.noStream(), old[1]),
                StreamState.noStream(),
                at(1));
        assertConflict(
                () -> append("reused", StreamState.noStream(), old[0], old[1], event("New")),
                StreamState.noStream(),
                at(1));
        assertRefused(
                () -> append("reused", at(1), old[0]),
                Status.Code.ALREADY_EXISTS,
                "give new events new ids");
        assertRefused(
                () -> append("reused", StreamState.any(), changed),
                Status.Code.ALREADY_EXISTS,
                "other content");
        assertThat(revisions("reused")).hasSize(2);

        client.deleteStream("reused").join();
        assertRefused(
                () -> append("reused", StreamState.any(), old),
                Status.Code.ALREADY_EXISTS,
                "even after a delete");
    }

    @Test
    void aRepeatMayDifferInItsTraceContextAlone() {
        UUID id = UUID.randomUUID();
        Function<String, EventData> traced =
                metadata ->
                        EventData.builderAsJson(id, "Traced", "{}".getBytes(UTF_8))
                                .metadataAsBytes(metadata.replace('\'', '"').getBytes(UTF_8))
                                .build();
        WriteResult first =
                append(
                        "traced",
                        StreamState.noStream(),
                        traced.apply("{'a':1,'$traceId':'1','$spanId':'2'}"));
        EventData again = traced.apply("{'a':1,'$traceId':'3','$spanId':'4'}");
        assertThat(append("traced", StreamState.noStream(), again).getLogPosition())
                .isEqualTo(first.getLogPosition());
        assertRefused(
                () ->
                        append(
                                "traced",
                                StreamState.any(),
                                traced.apply("{'a':2,'$traceId':'3','$spanId':'4'}")),
                Status.Code.ALREADY_EXISTS,
                "new ids");
        assertThat(revisions("traced")).containsExactly(0L);
    }

    /// A trace may be sampled in one attempt, and not in the other. The Java client then writes
    /// other properties.
    @Test
    void aRepeatMayHaveAnyOtherFormOfTraceContext() {
        List<String> forms =
                List.of(
                        "{'$traceparent':'1'}",
                        "{'$traceparent':'2','$tracestate':'dd=s:1'}",
                        "{'$traceparent':'3','$traceId':'3','$spanId':'3'}",
                        "{'$traceId':'4','$spanId':'4'}");
        for (String first : forms) {
            UUID id = UUID.randomUUID();
            Function<String, EventData> traced =
                    metadata ->
                            EventData.builderAsJson(id, "Traced", "{}".getBytes(UTF_8))
                                    .metadataAsBytes(metadata.replace('\'', '"').getBytes(UTF_8))
                                    .build();
            String stream = "traced" + id;
            append(stream, StreamState.noStream(), traced.apply(first));

            forms.forEach(again -> append(stream, StreamState.noStream(), traced.apply(again)));

            assertThat(revisions(stream)).containsExactly(0L);
        }
    }

    @Test
    void erasedMetadataIsAnEmptyObject() {
        append("forgotten", StreamState.any(), events(2));
        client.setStreamMetadata("forgotten", truncatingBefore(1)).join();

        ridgeline.erasures().erase(Erase.stream("forgotten"));

        assertThat(eventsOf(client.readStream("$$forgotten", ReadStreamOptions.get())))
                .map(event -> new String(event.getEventData(), UTF_8))
                .containsExactly("{}");
        assertThat(client.getStreamMetadata("forgotten").join().getTruncateBefore()).isNull();
    }

    /// The Python client ignores the status of an error with details that it does not know.
    @Test
    void onlyErrorsForPythonLackOurDetails() {
        for (String agent : List.of("grpc-python/1.78", "other")) {
            ManagedChannel channel =
                    NettyChannelBuilder.forAddress("127.0.0.1", node.port())
                            .usePlaintext()
                            .userAgent(agent)
                            .build();
            try {
                Throwable error =
                        catchThrowable(() ->
                                StreamsGrpc.newBlockingStub(channel)
                                        .read(ReadReq.getDefaultInstance())
                                        .hasNext());
                assertThat(Objects.requireNonNull(Status.trailersFromThrowable(error)).keys())
                        .contains("ridgeline-error");
                assertThat(GrpcError.of(error).code())
                        .isEqualTo(agent.equals("other") ? "INVALID_REQUEST" : "");
            } finally {
                channel.shutdownNow();
            }
        }
    }

    @Test
    void aStreamIsReadInBothDirections() {
        append("read", StreamState.any(), events(5));

        assertThat(revisions("read", ReadStreamOptions.get().fromRevision(1).maxCount(2)))
                .containsExactly(1L, 2L);
        assertThat(revisions("read", ReadStreamOptions.get().backwards().fromEnd().maxCount(2)))
                .containsExactly(4L, 3L);
        assertThat(revisions("read", ReadStreamOptions.get().backwards().fromRevision(1)))
                .containsExactly(1L, 0L);
        assertThat(revisions("read", ReadStreamOptions.get().fromRevision(9))).isEmpty();
        assertThat(revisions("read", ReadStreamOptions.get().fromEnd())).isEmpty();
        assertThat(Stream.of(1, 5, 9))
                .extracting(count ->
                        client.readStream("read", ReadStreamOptions.get().maxCount(count))
                                .join()
                                .getLastStreamPosition())
                .containsOnly(4L);
        assertThatThrownBy(() -> revisions("missing"))
                .hasCauseInstanceOf(StreamNotFoundException.class);
        assertThatThrownBy(() -> revisions("missing", ReadStreamOptions.get().fromRevision(3)))
                .hasCauseInstanceOf(StreamNotFoundException.class);
    }

    @Test
    void allIsReadInTheOrderOfTheAppendsFromThePlaceBeforeAnEvent() {
        List<String> streams =
                Stream.iterate(0, i -> i + 1).limit(20).map(i -> "all-" + i).toList();
        List<Position> positions =
                streams.stream()
                        .map(each -> append(each, StreamState.any(), events(1)).getLogPosition())
                        .toList();

        assertThat(
                        eventsOf(
                                client.readAll(
                                        ReadAllOptions.get().fromPosition(positions.getFirst()))))
                .extracting(RecordedEvent::getPosition)
                .isEqualTo(positions);
        assertThat(
                        eventsOf(
                                client.readAll(
                                        ReadAllOptions.get()
                                                .backwards()
                                                .fromPosition(positions.get(2))
                                                .maxCount(2))))
                .extracting(RecordedEvent::getStreamId)
                .containsExactly("all-1", "all-0");
        assertThat(eventsOf(client.readAll(ReadAllOptions.get().backwards().fromEnd().maxCount(1))))
                .extracting(RecordedEvent::getStreamId)
                .containsExactly("all-19");
        assertThat(eventsOf(client.readAll(ReadAllOptions.get().fromStart())))
                .extracting(RecordedEvent::getStreamId)
                .containsSequence(streams);
        assertThat(eventsOf(client.readAll(ReadAllOptions.get().fromEnd()))).isEmpty();
        assertThat(eventsOf(client.readAll(ReadAllOptions.get().backwards().fromStart())))
                .isEmpty();
    }

    @Test
    void aDeletedStreamBeginsAgainWithItsNextRevision() {
        append("soft", StreamState.any(), events(2));
        assertConflict(
                () ->
                        client.deleteStream("soft", DeleteStreamOptions.get().streamState(at(0)))
                                .join(),
                at(0),
                at(1));
        client.deleteStream("soft", DeleteStreamOptions.get().streamState(at(1))).join();

        assertThatThrownBy(() -> revisions("soft"))
                .hasCauseInstanceOf(StreamNotFoundException.class);
        assertThatThrownBy(() -> append("soft", StreamState.streamExists(), events(1)))
                .hasCauseInstanceOf(StreamDeletedException.class);
        EventData again = event("Again");
        append("soft", StreamState.noStream(), again);
        append("soft", StreamState.noStream(), again);
        assertThat(revisions("soft")).containsExactly(2L);
    }

    @Test
    void aTombstoneEndsAStreamForGood() {
        append("hard", StreamState.any(), events(1));
        client.tombstoneStream("hard").join();

        assertThat(
                        Stream.<ThrowingCallable>of(
                                () -> append("hard", StreamState.any(), events(1)),
                                () -> append("hard", at(7), events(1)),
                                () -> client.deleteStream("hard").join(),
                                () -> client.tombstoneStream("hard").join(),
                                () ->
                                        client.setStreamMetadata("hard", new StreamMetadata())
                                                .join()))
                .allSatisfy(call ->
                        assertThat(failureOf(call)).isInstanceOf(StreamDeletedException.class));
        assertRefused(() -> revisions("hard"), Status.Code.FAILED_PRECONDITION, "is deleted");
    }

    private static StreamMetadata truncatingBefore(long revision) {
        StreamMetadata metadata = new StreamMetadata();
        metadata.setTruncateBefore(revision);
        return metadata;
    }

    @Test
    void metadataTruncatesOnlyEventsThatExist() {
        append("short", StreamState.any(), events(4));
        client.setStreamMetadata("short", truncatingBefore(2)).join();
        assertRefused(
                () -> client.setStreamMetadata("short", truncatingBefore(5)).join(),
                Status.Code.INVALID_ARGUMENT,
                "or delete the stream");

        assertThat(revisions("short")).containsExactly(2L, 3L);
        assertThat(client.getStreamMetadata("short").join().getTruncateBefore()).isEqualTo(2);
    }

    @Test
    void aRepeatOfMetadataCompletesItsTruncation() {
        append("halfway", StreamState.any(), events(3));
        UUID id = UUID.randomUUID();
        String json = "{\"$tb\":2}";
        ridgeline
                .append("$$halfway")
                .event(io.ridgeline.client.EventData.json("$metadata", json).withId(id))
                .send();

        append(
                "$$halfway",
                StreamState.noStream(),
                EventData.builderAsJson(id, "$metadata", json.getBytes(UTF_8)).build());

        assertThat(revisions("halfway")).containsExactly(2L);
    }

    @Test
    void severalStreamsAreAppendedToAllOrNone() {
        EventData[] events = events(3);
        assertConflict(() -> transfer(events, at(3)), at(3), StreamState.noStream());
        transfer(events, StreamState.noStream());
        transfer(events, StreamState.noStream());
        assertThatThrownBy(() -> transfer(events, at(1)))
                .hasCauseInstanceOf(WrongExpectedVersionException.class);

        assertThat(List.of(revisions("from"), revisions("to")))
                .containsExactly(List.of(0L), List.of(0L, 1L));
    }

    private void transfer(EventData[] events, StreamState target) {
        client.multiStreamAppend(
                        List.of(
                                        new AppendStreamRequest(
                                                "from",
                                                List.of(events[0]).iterator(),
                                                StreamState.noStream()),
                                        new AppendStreamRequest(
                                                "to",
                                                List.of(events[1], events[2]).iterator(),
                                                target))
                                .iterator())
                .join();
    }

    /// Notes what a subscription gets, as text.
    private static final class Notes extends SubscriptionListener {
        private final BlockingQueue<String> notes = new LinkedBlockingQueue<>();

        @Override
        public void onEvent(Subscription subscription, ResolvedEvent event) {
            notes.add(event.getEvent().getStreamId() + "@" + event.getEvent().getRevision());
        }

        @Override
        public void onCaughtUp(
                Subscription subscription,
                Instant time,
                @Nullable Long revision,
                @Nullable Position position) {
            notes.add("caught up");
        }

        @Override
        public void onCancelled(Subscription subscription, @Nullable Throwable failure) {
            notes.add("ended: " + failure);
        }

        void expect(String... expected) throws InterruptedException {
            for (String each : expected) {
                assertThat(notes.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo(each);
            }
        }
    }

    @Test
    void subscriptionsCatchUpAndContinue() throws InterruptedException {
        Position first = append("live", StreamState.any(), events(1)).getLogPosition();
        append("live", StreamState.any(), events(1));
        List<Notes> behind = List.of(new Notes(), new Notes());
        List<Notes> atEnd = List.of(new Notes(), new Notes());
        List<Subscription> subscriptions =
                Stream.of(
                                client.subscribeToStream(
                                        "live",
                                        behind.get(0),
                                        SubscribeToStreamOptions.get().fromRevision(0)),
                                client.subscribeToAll(
                                        behind.get(1),
                                        SubscribeToAllOptions.get().fromPosition(first)),
                                client.subscribeToStream(
                                        "live",
                                        atEnd.get(0),
                                        SubscribeToStreamOptions.get().fromEnd()),
                                client.subscribeToAll(
                                        atEnd.get(1), SubscribeToAllOptions.get().fromEnd()))
                        .map(CompletableFuture::join)
                        .toList();
        for (int i = 0; i < 2; i++) {
            behind.get(i).expect("live@1", "caught up");
            atEnd.get(i).expect("caught up");
        }

        append("live", StreamState.any(), events(1));

        for (int i = 0; i < 2; i++) {
            behind.get(i).expect("live@2");
            atEnd.get(i).expect("live@2");
        }
        subscriptions.forEach(Subscription::stop);
        Awaitility.await("the end of the subscriptions")
                .atMost(PATIENCE)
                .until(() -> node.metric("ridgeline_subscriptions") == 0);
    }

    @Test
    void aFilteredSubscriptionResumesAtItsCheckpoints() throws InterruptedException {
        Position start = append("noise", StreamState.any(), events(1)).getLogPosition();
        append("sought", StreamState.any(), event("Sought"));
        Position found = append("noise", StreamState.any(), events(1)).getLogPosition();
        append("noise", StreamState.any(), events(100));
        List<Position> checkpoints = new CopyOnWriteArrayList<>();
        SubscriptionFilter filter =
                SubscriptionFilter.newBuilder()
                        .withEventTypeRegularExpression("^(?!Happened$)")
                        .withCheckpointer(
                                (_, position) ->
                                        CompletableFuture.completedFuture(checkpoints.add(position))
                                                .thenAccept(_ -> {}),
                                1)
                        .build();
        Notes before = new Notes();
        Subscription first =
                client.subscribeToAll(
                                before,
                                SubscribeToAllOptions.get().fromPosition(start).filter(filter))
                        .join();
        before.expect("sought@0", "caught up");
        first.stop();
        assertThat(checkpoints).isNotEmpty().isSorted();
        assertThat(checkpoints.getLast()).isGreaterThan(found);

        append("sought", StreamState.any(), event("Sought"));
        Notes after = new Notes();
        Subscription second =
                client.subscribeToAll(
                                after,
                                SubscribeToAllOptions.get()
                                        .fromPosition(checkpoints.getLast())
                                        .filter(filter))
                        .join();
        after.expect("sought@1", "caught up");
        second.stop();
    }

    @Test
    void eventsReachAJavaGroupUnchangedAndComeBack() {
        byte[] data = {0, -1, 10};
        byte[] metadata = {-2, 0};
        append(
                "front-in",
                StreamState.any(),
                EventData.builderAsBinary("Bytes", data).metadataAsBytes(metadata).build(),
                EventData.builderAsJson("Text", "{ \"n\": 1.10 }".getBytes(UTF_8)).build());
        List<io.ridgeline.client.RecordedEvent> handled = new CopyOnWriteArrayList<>();

        try (GroupMember _ =
                ridgeline
                        .group("echo")
                        .source(Source.stream("front-in"))
                        .start(event -> {
                            ridgeline
                                    .append("front-out")
                                    .event(
                                            io.ridgeline.client.EventData.of(
                                                            event.type(),
                                                            event.contentType(),
                                                            bytesOf(event.data()))
                                                    .withId(event.id())
                                                    .withMetadata(bytesOf(event.metadata()))
                                                    .withCreated(event.created()))
                                    .send();
                            handled.add(event);
                        })) {
            Awaitility.await("both events").atMost(PATIENCE).until(() -> handled.size() == 2);
        }

        List<RecordedEvent> in = eventsOf(client.readStream("front-in", ReadStreamOptions.get()));
        assertThat(handled)
                .extracting(event -> tuple(event.id(), event.created(), event.ordinal()))
                .isEqualTo(
                        in.stream()
                                .map(event ->
                                        tuple(
                                                event.getEventId(),
                                                event.getCreated(),
                                                event.getPosition().getCommitUnsigned()))
                                .toList());
        assertThat(handled)
                .extracting(event ->
                        tuple(
                                event.type(),
                                event.contentType(),
                                bytesOf(event.data()),
                                bytesOf(event.metadata())))
                .containsExactly(
                        tuple("Bytes", "application/octet-stream", data, metadata),
                        tuple("Text", "", "{ \"n\": 1.10 }".getBytes(UTF_8), new byte[0]));
        assertThat(in.getLast().getContentType()).isEqualTo("application/json");
        assertThat(eventsOf(client.readStream("front-out", ReadStreamOptions.get())))
                .usingRecursiveFieldByFieldElementComparatorIgnoringFields("streamId", "position")
                .isEqualTo(in);
    }

    private static byte[] bytesOf(ByteBuffer buffer) {
        return ByteString.copyFrom(buffer).toByteArray();
    }

    @Test
    void anAppendThatIsAbandonedWritesNothingAndFreesItsMemory() {
        List<AppendReq> messages =
                KurrentDbCalls.appendMessages("abandoned", "Happened", "0".repeat(100_000));
        ClientCall<?, ?> call =
                KurrentDbCalls.start(
                        node.channel(),
                        StreamsGrpc.getAppendMethod(),
                        messages,
                        new CompletableFuture<>());
        Awaitility.await("the event's memory")
                .atMost(PATIENCE)
                .until(() -> requestBytes() > 100_000);

        call.cancel("abandoned", null);

        Awaitility.await("free memory").atMost(PATIENCE).until(() -> requestBytes() == 0);
        assertThatThrownBy(() -> revisions("abandoned"))
                .hasCauseInstanceOf(StreamNotFoundException.class);
        assertThat(
                        Stream.of(
                                List.<AppendReq>of(),
                                messages.reversed(),
                                List.of(messages.getFirst(), messages.getFirst())))
                .extracting(malformed ->
                        KurrentDbCalls.call(
                                node.channel(), StreamsGrpc.getAppendMethod(), malformed))
                .containsOnly(Status.Code.INVALID_ARGUMENT);
    }

    /// More than a call may have unanswered, so that it pauses.
    @Test
    void pipelinedAppendsKeepTheirOrderAndFreeTheirMemory() {
        List<Long> revisions = LongStream.range(0, 1_000).boxed().toList();

        assertThat(
                        KurrentDbCalls.call(
                                node.channel(),
                                StreamsGrpc.getBatchAppendMethod(),
                                revisions.stream()
                                        .map(revision ->
                                                KurrentDbCalls.batchedAppend("pipelined", revision))
                                        .toList()))
                .isEqualTo(Status.Code.OK);

        assertThat(revisions("pipelined")).isEqualTo(revisions);
        Awaitility.await("free memory").atMost(PATIENCE).until(() -> requestBytes() == 0);
    }

    private double requestBytes() {
        return node.metric("ridgeline_memory_used_bytes", "use=\"requests\"");
    }

    @Test
    void aStreamUnderAnotherPartitionKeyIsOnlyInAll() {
        ridgeline.append("keyed").partitionKey("tenant").event("Happened", "{}").send();

        assertThat(eventsOf(client.readAll(ReadAllOptions.get().backwards().fromEnd().maxCount(1))))
                .extracting(RecordedEvent::getStreamId)
                .containsExactly("keyed");
        assertThatThrownBy(() -> revisions("keyed"))
                .hasMessageContaining("exists only under the partition key 'tenant'");
    }

    @Test
    void missingFeaturesAndLimitsAreRefusedWithTheAlternative() {
        Status.Code invalid = Status.Code.INVALID_ARGUMENT;
        assertRefused(() -> revisions("$ce-order-line"), invalid, "stream prefix \"order-line-\"");
        assertRefused(
                () -> append("$et-Placed", StreamState.any(), events(1)), invalid, "only be read");
        assertRefused(
                () -> append("$settings", StreamState.any(), events(1)), invalid, "ridgeline user");
        assertRefused(
                () -> append("linked", StreamState.any(), event("$>")), invalid, "stores no links");
        assertRefused(
                () -> append("many", StreamState.any(), events(1_001)),
                invalid,
                "ridgeline.limits.transaction-events");
    }

    @Test
    void gossipDoesNotNameTheUpstreamOfAProxy() {
        try (Node proxied =
                Node.on(folder.resolve("proxied"))
                        .with("ridgeline.advertise", "proxy.example.org:443")
                        .start()) {
            assertThat(
                            GossipGrpc.newBlockingStub(proxied.channel())
                                    .read(Shared.Empty.getDefaultInstance())
                                    .getMembersList())
                    .map(member -> member.getHttpEndPoint().getAddress())
                    .containsExactly("proxy.example.org");
        }
    }

    @Test
    void aKeyTurnsTheFrontOff() {
        try (Node off =
                Node.on(folder.resolve("off"))
                        .with("ridgeline.kurrentdb.enabled", "false")
                        .start()) {
            KurrentDBClient refused = connect(off);
            assertRefused(
                    () -> refused.appendToStream("any", events(1)).join(),
                    Status.Code.UNIMPLEMENTED,
                    "ridgeline.kurrentdb.enabled");
            refused.shutdown().join();
        }
    }

    @Test
    @Tag("ci")
    void theNodeJsClientPassesItsChecks() throws IOException {
        Path scripts = KurrentDbNodeJs.install(KurrentDbIT.class);

        Outcome checks =
                Command.of(scripts, "node", "--test", "streams.test.mjs")
                        .with("KURRENTDB_URL", url(node))
                        .run();

        assertThat(checks.exit()).as(checks.out()).isZero();
    }
}
