package io.ridgeline.it.limits;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.kurrent.dbclient.proto.streams.StreamsGrpc;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.AppendReq;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.Filter;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.it.events.GrpcError;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.KurrentDbCalls;
import io.ridgeline.it.wire.RawGrpcCalls;
import io.ridgeline.it.wire.RawHttp2Connection;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.ThrowingConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// A node with the default heap survives any number of clients, whatever they do, and continues to
/// serve the others.
@Tag("slow")
@Processes
class MemoryIT {
    private static final String APPEND = "ridgeline.v1.EventStore/Append";
    private static final int MEGABYTE = 1_000_000;
    private static final int LARGE_EVENTS = 20;

    /// Patterns of nearly the largest size, which match every event.
    private static final Filter PATTERNS =
            Filter.newBuilder()
                    .setStreamPattern(".|" + "\\pL".repeat(340))
                    .setTypePattern(".|" + "\\pL".repeat(340))
                    .build();

    private static Node node;

    @BeforeAll
    static void start() {
        node = Node.on(TestEnvironment.folder(MemoryIT.class, "node").resolve("data")).start();
    }

    @AfterAll
    static void stop() {
        assertThat(node.terminate().exit()).isZero();
    }

    @AfterEach
    void theNodeServesOn() {
        appendSmall(30);
        assertThat(node.log()).doesNotContain("OutOfMemoryError", "Cannot reserve");
    }

    private static void appendSmall(int seconds) {
        node.events()
                .withDeadlineAfter(seconds, TimeUnit.SECONDS)
                .append(Requests.append(Requests.event("small", "Happened", "{}")));
    }

    /// A leak is hard to reproduce, so a failure lists the objects that are left.
    private static void awaitNoCall() {
        try {
            Awaitility.await().atMost(Duration.ofMinutes(1)).until(node::holdsNoCall);
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(
                    "%.0f connections hold %.0f bytes:%n%s"
                            .formatted(
                                    node.metric("ridgeline_client_connections"),
                                    node.metric(
                                            "ridgeline_memory_used_bytes", "use=\"subscriptions\""),
                                    node.heapHistogram()
                                            .lines()
                                            .filter(line -> line.matches(".*(Call|ReadTask).*"))
                                            .collect(Collectors.joining("\n"))),
                    e);
        }
    }

    private static NewEvent event(String stream, int bytes) {
        return Requests.event(stream, "Large", "").toBuilder()
                .setData(ByteString.copyFrom(new byte[bytes]))
                .build();
    }

    /// Without a limit, a hundred of these requests would take 400 MB.
    @Test
    void unfinishedRequestsKeepNoOtherClientOut() throws Exception {
        byte[] begun = RawHttp2Connection.message(0, 4_100_000, new byte[4_099_000]);
        AtomicBoolean done = new AtomicBoolean();
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 100; i++) {
                Future<?> _ =
                        threads.submit(() -> {
                            while (!done.get()) {
                                try (RawHttp2Connection connection =
                                        new RawHttp2Connection(node.port())) {
                                    connection.preface().call(1, APPEND);
                                    if (connection.upload(1, begun)) {
                                        connection.closedWithin(1_000);
                                    }
                                } catch (IOException e) {
                                    // The node may also close the connection. In this case the call
                                    // is repeated.
                                }
                            }
                        });
            }
            try {
                for (int i = 0; i < 100; i++) {
                    // After 30 s, the node would end the unfinished requests anyway.
                    appendSmall(20);
                }
            } finally {
                // Closing the executor waits for its threads, also after an interrupt.
                done.set(true);
            }
        }
    }

    @Test
    void simultaneousLargeTransactionsAreStoredOrRefusedAsOverloaded() {
        List<ManagedChannel> channels = new ArrayList<>();
        List<CompletableFuture<AppendResponse>> answers = new ArrayList<>();
        for (int i = 0; i < 60; i++) {
            String stream = "burst-" + i;
            AppendRequest.Builder request = AppendRequest.newBuilder();
            for (int event = 0; event < 4; event++) {
                request.addEvents(event(stream, MEGABYTE));
            }
            ManagedChannel channel = node.newChannel();
            channels.add(channel);
            CompletableFuture<AppendResponse> answer = new CompletableFuture<>();
            answers.add(answer);
            EventStoreGrpc.newStub(channel).append(request.build(), completing(answer));
        }
        int stored = 0;
        for (CompletableFuture<AppendResponse> answer : answers) {
            GrpcError failure =
                    answer.handle((_, thrown) -> thrown == null ? null : GrpcError.of(thrown))
                            .join();
            if (failure == null) {
                stored++;
            } else {
                assertThat(failure.code()).as("%s", failure).isEqualTo("OVERLOADED");
                assertThat(failure.metadata()).containsKey("retry_after_millis");
            }
        }
        channels.forEach(ManagedChannel::shutdownNow);
        assertThat(stored).isPositive();
    }

    private static StreamObserver<AppendResponse> completing(
            CompletableFuture<AppendResponse> answer) {
        return new StreamObserver<>() {
            @Override
            public void onNext(AppendResponse response) {
                answer.complete(response);
            }

            @Override
            public void onError(Throwable failure) {
                answer.completeExceptionally(failure);
            }

            @Override
            public void onCompleted() {}
        };
    }

    @Test
    void aRequestBeyondTheLimitIsRefusedWithTheReason() {
        GrpcError failure =
                GrpcError.by(
                        () -> node.events().append(Requests.append(event("s", 5 * 1_048_576))));

        assertThat(failure.status()).isEqualTo(Status.Code.INVALID_ARGUMENT);
        assertThat(failure.code()).isEqualTo("TOO_LARGE");
    }

    /// Without a limit, a single one of these blocks an event loop for over a minute.
    @Test
    void requestsThatExpandBeyondTheHeapAreRefused() {
        // The node's own parser skips unknown fields, and answers this one append by append.
        String answered = EventStoreGrpc.getAppendStreamMethod().getFullMethodName();
        assertThat(ExpandingRequests.all())
                .hasSizeGreaterThan(100)
                .allSatisfy(request ->
                        assertThat(endOf(request))
                                .as("%s with %s", request.method(), request.field())
                                .isIn(
                                        Status.Code.INVALID_ARGUMENT,
                                        request.method().equals(answered)
                                                ? Status.Code.OK
                                                : Status.Code.UNIMPLEMENTED));
        awaitNoCall();
    }

    private static Status.Code endOf(ExpandingRequests.Request request) {
        try {
            RawGrpcCalls.call(
                    node.channel(), request.method(), request.message().get().toByteArray());
            return Status.Code.OK;
        } catch (StatusRuntimeException e) {
            return e.getStatus().getCode();
        }
    }

    /// Without a limit, seventy of these subscriptions would take more than the heap.
    @Test
    void aSubscriptionCountsTheUnknownFieldsOfItsRequest() {
        SubscribeRequest.Builder request =
                SubscribeRequest.newBuilder()
                        .setHeartbeats(true)
                        .setUnknownFields(
                                UnknownFieldSet.newBuilder()
                                        .mergeLengthDelimitedField(
                                                999, ByteString.copyFrom(new byte[4 * MEGABYTE]))
                                        .build());
        request.getAllBuilder().getEndBuilder();

        assertRefusedInTime(channel ->
                openAndStall(channel, EventStoreGrpc.getSubscribeMethod(), request.build()));
    }

    @Test
    void simultaneousLargeAppendsOfKurrentDbAreStoredOrRefused() {
        String data = "0".repeat(MEGABYTE);
        List<Status.Code> ends =
                simultaneously(
                        40,
                        i -> {
                            List<AppendReq> messages = new ArrayList<>();
                            for (int event = 0; event < 4; event++) {
                                messages.addAll(
                                        KurrentDbCalls.appendMessages("large-" + i, "Large", data)
                                                .subList(Math.min(event, 1), 2));
                            }
                            ManagedChannel channel = node.newChannel();
                            try {
                                return KurrentDbCalls.call(
                                        channel, StreamsGrpc.getAppendMethod(), messages);
                            } finally {
                                channel.shutdownNow();
                            }
                        });

        assertThat(ends)
                .contains(Status.Code.OK)
                .isSubsetOf(
                        Status.Code.OK, Status.Code.RESOURCE_EXHAUSTED, Status.Code.UNAVAILABLE);
    }

    /// One body has the most events and tags, one an event with the most JSON values, and the
    /// others have the most data.
    @Test
    void simultaneousLargeAppendsOverHttpAreStoredOrRefused() {
        String tags =
                IntStream.range(0, 64)
                        .mapToObj("'k%d':'v'"::formatted)
                        .collect(Collectors.joining(",", "{'type':'T','data':1,'tags':{", "}}"));
        String values = "{'type':'T','data':[" + "{},".repeat(MEGABYTE / 3) + "{}]}";
        byte[] text = body(4, "{'type':'T','data':'" + "x".repeat(MEGABYTE) + "'}");

        assertThat(post(body(1_000, tags))).isEqualTo(201);
        assertThat(post(body(1, values))).isEqualTo(201);
        assertThat(simultaneously(30, _ -> post(text))).contains(201).isSubsetOf(201, 429, 503);
        awaitNoCall();
    }

    private static byte[] body(int events, String event) {
        return Collections.nCopies(events, event.replace('\'', '"'))
                .toString()
                .getBytes(StandardCharsets.UTF_8);
    }

    /// Closes its connection, which keeps memory for the body of a refused request until then.
    private static int post(byte[] body) {
        URI stream = URI.create("http://127.0.0.1:" + node.managementPort() + "/v1/streams/posted");
        HttpRequest request =
                HttpRequest.newBuilder(stream)
                        .header("Content-Type", "application/json")
                        .POST(HttpRequest.BodyPublishers.ofByteArray(body))
                        .build();
        try (HttpClient http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            return http.sendAsync(request, HttpResponse.BodyHandlers.discarding())
                    .join()
                    .statusCode();
        }
    }

    private static <T> List<T> simultaneously(int count, IntFunction<T> call) {
        try (ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            return IntStream.range(0, count)
                    .mapToObj(i -> CompletableFuture.supplyAsync(() -> call.apply(i), threads))
                    .toList()
                    .stream()
                    .map(CompletableFuture::join)
                    .toList();
        }
    }

    /// Without a limit, the unread answers would take 540 MB.
    @Test
    void pausedReadersKeepNoOtherClientOut() throws IOException {
        for (int i = 0; i < LARGE_EVENTS; i++) {
            node.events().append(Requests.append(event("large", 9 * MEGABYTE / 10)));
        }
        byte[] subscription =
                SubscribeRequest.newBuilder()
                        .setStream(SubscribeRequest.StreamSource.newBuilder().setStream("large"))
                        .build()
                        .toByteArray();
        List<RawHttp2Connection> readers = new ArrayList<>();
        try {
            for (int i = 0; i < 600; i++) {
                RawHttp2Connection reader = new RawHttp2Connection(node.port()).preface();
                readers.add(reader);
                reader.call(1, "ridgeline.v1.EventStore/Subscribe");
                reader.send(
                        RawHttp2Connection.frame(
                                RawHttp2Connection.DATA,
                                RawHttp2Connection.END_STREAM,
                                1,
                                RawHttp2Connection.message(0, subscription.length, subscription)));
            }
            for (int i = 0; i < 3; i++) {
                assertThat(readLarge()).isEqualTo(LARGE_EVENTS);
                node.events()
                        .withDeadlineAfter(30, TimeUnit.SECONDS)
                        .append(Requests.append(event("large-" + i, 9 * MEGABYTE / 10)));
            }
            assertThat(node.metric("ridgeline_memory_used_bytes", "use=\"responses\""))
                    .isLessThan(
                            1.2 * node.metric("ridgeline_memory_limit_bytes", "use=\"responses\""));
        } finally {
            for (RawHttp2Connection reader : readers) {
                reader.close();
            }
        }
        awaitNoCall();
    }

    /// Without a limit, each of these sets of subscriptions would take more than the heap.
    @ParameterizedTest
    @MethodSource("expensiveFilters")
    void idleSubscriptionsAreRefusedBeforeTheyFillTheHeap(Filter filter) throws Exception {
        SubscribeRequest request =
                SubscribeRequest.newBuilder()
                        .setAll(
                                SubscribeRequest.AllSource.newBuilder()
                                        .setEnd(SubscribeRequest.End.getDefaultInstance()))
                        .setFilter(filter)
                        .build();
        ManagedChannel channel = node.newChannel();
        try {
            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < 20_000; i++) {
                                    openAndStall(
                                            channel, EventStoreGrpc.getSubscribeMethod(), request);
                                }
                            })
                    .hasMessageContainingAll("RESOURCE_EXHAUSTED", "RIDGELINE_HEAP");
            appendSmall(30);
            assertThat(
                            node.events()
                                    .readStream(
                                            ReadStreamRequest.newBuilder()
                                                    .setStream("small")
                                                    .build())
                                    .hasNext())
                    .isTrue();
        } finally {
            channel.shutdownNow();
        }
        awaitNoCall();
    }

    /// Without a limit, the patterns of these reads would take more than the heap.
    @Test
    void stalledReadsAreRefusedBeforeTheyFillTheHeap() {
        for (int i = 0; i < 80; i++) {
            node.events().append(Requests.append(event("long", MEGABYTE / 10)));
        }
        ReadStreamRequest request =
                ReadStreamRequest.newBuilder().setStream("long").setFilter(PATTERNS).build();
        assertRefusedInTime(
                channel -> openAndStall(channel, EventStoreGrpc.getReadStreamMethod(), request));
    }

    @Test
    void membersAreRefusedBeforeTheyFillTheHeap() {
        ConsumeRequest.Builder join = ConsumeRequest.newBuilder();
        join.getJoinBuilder()
                .setGroup("expensive")
                .getCreateBuilder()
                .getDefinitionBuilder()
                .setFilter(PATTERNS.toBuilder().addTypes("None"));
        List<ClientCall<ConsumeRequest, ?>> members = new ArrayList<>();
        assertRefusedInTime(channel -> {
            members.forEach(member -> member.sendMessage(ConsumeRequest.getDefaultInstance()));
            members.add(openAndStall(channel, ConsumerGroupsGrpc.getConsumeMethod(), join.build()));
        });
    }

    /// {@return a call that has taken its first response, and takes no other} A blocking stub would
    /// ask for one more, and never release its buffer.
    private static <Q, R> ClientCall<Q, R> openAndStall(
            ManagedChannel channel, MethodDescriptor<Q, R> method, Q request) {
        CompletableFuture<R> first = new CompletableFuture<>();
        ClientCall<Q, R> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(R response) {
                        first.complete(response);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        first.completeExceptionally(status.asRuntimeException(trailers));
                    }
                },
                new Metadata());
        call.request(1);
        call.sendMessage(request);
        if (method.getType().clientSendsOneMessage()) {
            call.halfClose();
        }
        R _ = first.join();
        return call;
    }

    /// Opens calls until one is refused, and checks that the node appends, and gets the memory
    /// back.
    private static void assertRefusedInTime(ThrowingConsumer<ManagedChannel> open) {
        ManagedChannel channel = node.newChannel();
        try {
            assertThatThrownBy(
                            () -> {
                                for (int i = 0; i < 1_000; i++) {
                                    open.accept(channel);
                                }
                            })
                    .hasMessageContainingAll("RESOURCE_EXHAUSTED", "RIDGELINE_HEAP");
            appendSmall(30);
        } finally {
            channel.shutdownNow();
        }
        awaitNoCall();
    }

    private static Stream<Named<Filter>> expensiveFilters() {
        return Stream.of(
                Named.of("a merge", Filter.newBuilder().addTypes("None").build()),
                Named.of(
                        "patterns",
                        Filter.newBuilder()
                                .addTypes("None")
                                .setStreamPattern("\\pL".repeat(340))
                                .setTypePattern("\\pL".repeat(340))
                                .build()),
                Named.of(
                        "many types",
                        Filter.newBuilder()
                                .addAllTypes(
                                        IntStream.range(0, 100_000).mapToObj(i -> "T" + i).toList())
                                .build()));
    }

    /// Continues after interruptions, as any client does.
    private static long readLarge() {
        long next = 0;
        for (int attempt = 0; attempt < 20 && next < LARGE_EVENTS; attempt++) {
            try {
                Iterator<ReadResponse> responses =
                        node.events()
                                .withDeadlineAfter(60, TimeUnit.SECONDS)
                                .readStream(
                                        ReadStreamRequest.newBuilder()
                                                .setStream("large")
                                                .setFromVersion(next)
                                                .build());
                while (responses.hasNext()) {
                    next += responses.next().getEventsCount();
                }
            } catch (StatusRuntimeException e) {
                assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.CANCELLED);
            }
        }
        return next;
    }
}
