package io.ridgeline.it.limits;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetRoutingRequest;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import io.ridgeline.it.wire.RawHttp2Connection;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Clients that leak connections or calls cannot exhaust the default heap, or stop appends.
@Tag("slow")
@Processes
class IdleClientsIT {
    private static final String SHARE = "use=\"subscriptions\"";

    /// Nearly the most that the headers of a call may have.
    private static final String PADDING = "x".repeat(7_000);

    private static Node node;

    private final List<RawHttp2Connection> connections = new ArrayList<>();
    private ManagedChannel channel;

    @BeforeAll
    static void start() {
        node = Node.on(TestEnvironment.folder(IdleClientsIT.class, "node").resolve("data")).start();
    }

    @AfterAll
    static void stop() {
        assertThat(node.terminate().exit()).isZero();
    }

    @BeforeEach
    void openChannel() {
        channel = node.newChannel();
    }

    @AfterEach
    void theMemoryIsReturned() throws IOException {
        channel.shutdownNow();
        for (RawHttp2Connection connection : connections) {
            connection.close();
        }
        assertThat(node.log()).doesNotContain("OutOfMemoryError");
        eventually().until(() -> node.metric("ridgeline_client_connections") < 10);
        eventually().until(node::holdsNoCall);
        assertThat(node.log()).doesNotContain("\tat ");
    }

    private static ConditionFactory eventually() {
        return await().atMost(Duration.ofMinutes(1)).pollDelay(Duration.ZERO).ignoreExceptions();
    }

    private static void append(String stream) {
        node.events().append(Requests.append(Requests.event(stream, "Happened", "{}")));
    }

    /// {@return each method that takes a stream of requests, and two that take one}
    static Stream<String> methods() {
        return Stream.concat(
                Stream.of(
                                EventStoreGrpc.getServiceDescriptor(),
                                ConsumerGroupsGrpc.getServiceDescriptor())
                        .flatMap(service -> service.getMethods().stream())
                        .filter(method -> !method.getType().clientSendsOneMessage())
                        .map(MethodDescriptor::getFullMethodName),
                Stream.of(
                        "event_store.client.streams.Streams/Append",
                        "event_store.client.streams.Streams/BatchAppend",
                        "event_store.client.persistent_subscriptions.PersistentSubscriptions/Read",
                        "grpc.reflection.v1.ServerReflection/ServerReflectionInfo",
                        EventStoreGrpc.getAppendMethod().getFullMethodName(),
                        ConsumerGroupsGrpc.getAwaitGroupMethod().getFullMethodName()));
    }

    @ParameterizedTest
    @MethodSource("methods")
    void callsThatSendNothingAreRefusedBeforeTheyFillTheHeap(String name) {
        append("small");
        MethodDescriptor<?, ?> method =
                EventStoreGrpc.getAppendStreamMethod().toBuilder().setFullMethodName(name).build();
        // Some calls end after seconds without a request, so lasting ones take most of the memory.
        for (int i = 0; i < 4_000; i++) {
            CompletableFuture<?> _ = open(channel, EventStoreGrpc.getAppendStreamMethod());
        }
        CompletableFuture<Status> refusal = new CompletableFuture<>();
        for (int open = 0; !refusal.isDone(); open += 500) {
            assertThat(open).as("calls").isLessThan(20_000);
            for (int i = 0; i < 500; i++) {
                open(channel, method, refusal);
            }
            // Its answer follows those to the calls before it.
            open(channel, method.toBuilder().setFullMethodName("no/Method").build()).join();
        }

        assertThat(refusal.join().getDescription()).contains("no memory", "RIDGELINE_HEAP");
        if (name.endsWith("/Append")) {
            // The calls that have taken the reserve for appends lose it after a second.
            eventually().untilAsserted(() -> append("small"));
        } else {
            append("small");
        }
        eventually().until(() -> node.metric("ridgeline_client_connections") > 0);
    }

    private static void open(
            ManagedChannel channel,
            MethodDescriptor<?, ?> method,
            CompletableFuture<Status> refusal) {
        CompletableFuture<?> _ =
                open(channel, method)
                        .thenAccept(status -> {
                            if (status.getCode() == Status.Code.RESOURCE_EXHAUSTED) {
                                refusal.complete(status);
                            }
                        });
    }

    /// {@return the end of a call that sends only its headers}
    private static <Q, R> CompletableFuture<Status> open(
            ManagedChannel channel, MethodDescriptor<Q, R> method) {
        CompletableFuture<Status> end = new CompletableFuture<>();
        Metadata headers = new Metadata();
        headers.put(Metadata.Key.of("padding", Metadata.ASCII_STRING_MARSHALLER), PADDING);
        channel.newCall(method, CallOptions.DEFAULT.withExecutor(Runnable::run))
                .start(
                        new ClientCall.Listener<>() {
                            @Override
                            public void onClose(Status status, Metadata trailers) {
                                end.complete(status);
                            }
                        },
                        headers);
        return end;
    }

    @Test
    void idleConnectionsMakeRoomForNewOnesButSubscribersStay() throws IOException {
        append("watched");
        Iterator<SubscribeFrame> frames =
                EventStoreGrpc.newBlockingStub(channel)
                        .withDeadlineAfter(5, TimeUnit.MINUTES)
                        .subscribe(
                                SubscribeRequest.newBuilder()
                                        .setStream(
                                                SubscribeRequest.StreamSource.newBuilder()
                                                        .setStream("watched"))
                                        .build());
        assertThat(nextVersion(frames)).isZero();

        for (int i = 0; i < 8_500; i++) {
            connect(node.port(), RawHttp2Connection::preface);
        }

        assertServesNewClients();
        assertThat(connections.getFirst().closedWithin(60_000)).isTrue();
        append("watched");
        assertThat(nextVersion(frames)).isOne();
        assertThat(node.log()).contains("the memory for clients is exhausted");
    }

    private static long nextVersion(Iterator<SubscribeFrame> frames) {
        SubscribeFrame frame = frames.next();
        while (frame.getEvents().getEventsCount() == 0) {
            frame = frames.next();
        }
        return frame.getEvents().getEvents(0).getVersion();
    }

    /// Without a limit, each of these sets would take more than the heap.
    static Stream<UnfinishedRequests> unfinishedRequests() {
        String upload = "POST %s HTTP/1.1\r\nHost: localhost\r\nContent-Length: 9000000\r\n\r\n";
        return Stream.of(
                new UnfinishedRequests("GET /v1/events?", 60_000, 4_500),
                new UnfinishedRequests(upload.formatted("/console/api/append"), 8_000_000, 40),
                new UnfinishedRequests(upload.formatted("/q/health"), 8_000_000, 40));
    }

    record UnfinishedRequests(String start, int furtherBytes, int count) {}

    @ParameterizedTest
    @MethodSource("unfinishedRequests")
    void unfinishedHttpRequestsCannotFillTheHeap(UnfinishedRequests requests) {
        append("small");
        byte[] bytes = (requests.start() + "x".repeat(requests.furtherBytes())).getBytes(US_ASCII);
        for (int i = 0; i < requests.count(); i++) {
            connect(node.managementPort(), connection -> connection.send(bytes));
        }

        assertServesNewClients();
    }

    /// After the pause, the node reads from all connections before it runs any other task.
    @Test
    void unfinishedHttpRequestsThatArriveAtOnceCannotFillTheDirectMemory() {
        for (int i = 0; i < 4_500; i++) {
            connect(node.managementPort(), _ -> {});
        }
        byte[] bytes = ("GET /v1/events?" + "x".repeat(60_000)).getBytes(US_ASCII);

        node.signal("STOP");
        try {
            for (RawHttp2Connection connection : connections) {
                try {
                    connection.send(bytes);
                } catch (IOException _) {
                    // The node had no memory for it.
                }
            }
        } finally {
            node.signal("CONT");
        }

        assertServesNewClients();
    }

    /// Such requests took the memory for new connections, so probes failed until they timed out.
    @Test
    void appendsWhoseBodiesStallAreRefusedBeforeNewConnections() throws IOException {
        byte[] head =
                """
                POST /v1/streams/stalled HTTP/1.1\r
                Host: localhost\r
                Padding: %s\r
                Content-Type: application/json\r
                Content-Length: 100\r
                \r
                """
                        .formatted("x".repeat(3_500))
                        .getBytes(US_ASCII);
        List<Socket> sockets = new ArrayList<>();
        try {
            while (!isAnyRefused(sockets)) {
                assertThat(sockets.size()).as("requests").isLessThan(9_000);
                for (int i = 0; i < 100; i++) {
                    sockets.add(
                            new Socket(InetAddress.getLoopbackAddress(), node.managementPort()));
                    sockets.getLast().getOutputStream().write(head);
                }
                // A probe is answered, and the node has accepted the connections before its own.
                eventually().untilAsserted(this::probe);
            }

            eventually().untilAsserted(() -> append("small"));
        } finally {
            for (Socket socket : sockets) {
                socket.close();
            }
        }
    }

    @Test
    void aBodyInTinyChunksCountsUntilItsResponse() throws IOException {
        int chunks = 60_000;
        String head =
                """
                POST /console/api/session HTTP/1.1\r
                Host: localhost\r
                X-Ridgeline-Console: 1\r
                Transfer-Encoding: chunked\r
                \r
                """;
        double before = usedBytes();
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.managementPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream().write((head + "1\r\n \r\n".repeat(chunks)).getBytes(US_ASCII));
            // Each byte counts twice. The margins are for connections that come and go.
            eventually()
                    .untilAsserted(() ->
                            assertThat(usedBytes() - before).isBetween(1.5 * chunks, 3.0 * chunks));

            socket.getOutputStream().write("2\r\n{}\r\n0\r\n\r\n".getBytes(US_ASCII));

            assertThat(socket.getInputStream().readNBytes(12))
                    .asString(US_ASCII)
                    .isEqualTo("HTTP/1.1 200");
            // The connection is still open, so its end cannot have returned the memory.
            eventually().untilAsserted(() -> assertThat(usedBytes() - before).isLessThan(chunks));
        }
    }

    private static double usedBytes() {
        return node.metric("ridgeline_memory_used_bytes", SHARE);
    }

    private void probe() throws IOException {
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.managementPort())) {
            socket.setSoTimeout(60_000);
            socket.getOutputStream()
                    .write("GET /q/health/live HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
            assertThat(socket.getInputStream()).asString(US_ASCII).startsWith("HTTP/1.0 200");
        }
    }

    private static boolean isAnyRefused(List<Socket> sockets) throws IOException {
        for (Socket socket : sockets.subList(Math.max(0, sockets.size() - 500), sockets.size())) {
            InputStream in = socket.getInputStream();
            if (new String(in.readNBytes(in.available()), US_ASCII).contains("another POST")) {
                return true;
            }
        }
        return false;
    }

    private interface Greeting {
        void send(RawHttp2Connection connection) throws IOException;
    }

    private void connect(int port, Greeting greeting) {
        try {
            connections.add(new RawHttp2Connection(port));
            greeting.send(connections.getLast());
        } catch (IOException _) {
            // The node had no memory for it.
        }
    }

    private static void assertServesNewClients() {
        eventually()
                .untilAsserted(() -> {
                    append("small");
                    ManagedChannel other = node.newChannel();
                    try {
                        EventStoreGrpc.newBlockingStub(other)
                                .getRouting(GetRoutingRequest.getDefaultInstance());
                    } finally {
                        other.shutdownNow();
                    }
                    assertThat(usedBytes())
                            .isPositive()
                            .isLessThanOrEqualTo(
                                    node.metric("ridgeline_memory_limit_bytes", SHARE));
                });
    }
}
