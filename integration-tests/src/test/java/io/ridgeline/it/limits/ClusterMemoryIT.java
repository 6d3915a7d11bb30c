package io.ridgeline.it.limits;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.StatusRuntimeException;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.Direction;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.client.Append;
import io.ridgeline.client.EventData;
import io.ridgeline.client.RidgelineClient;
import io.ridgeline.it.events.GrpcError;
import io.ridgeline.it.events.Requests;
import io.ridgeline.it.process.LocalCluster;
import io.ridgeline.it.process.Node;
import io.ridgeline.it.process.Outcome;
import io.ridgeline.it.process.Processes;
import io.ridgeline.it.process.TestEnvironment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The default heap is sufficient for everything that a node's cluster may request.
@Tag("long")
@Processes
class ClusterMemoryIT {
    private static final String TRANSACTION_BYTES = "ridgeline.limits.transaction-bytes";
    private static final int LARGEST = 8 << 20;

    /// Runs of more than a minute reproduced the original defect in each of three attempts. A few
    /// seconds suffice to fill the heap of a node that keeps all data for an absent follower.
    private static final int SECONDS = TestEnvironment.setting("memory.seconds", 20);

    private static final int STREAMS = 256;

    private static LocalCluster cluster;

    @BeforeAll
    static void start() {
        cluster =
                LocalCluster.of(
                                TestEnvironment.folder(ClusterMemoryIT.class, "cluster"),
                                3,
                                launcher ->
                                        launcher.with(TRANSACTION_BYTES, Integer.toString(LARGEST))
                                                .with(
                                                        "ridgeline.limits.event-bytes",
                                                        Integer.toString(LARGEST))
                                                .with("ridgeline.limits.call-bytes", "16M"))
                        .start();
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void theLargestTransactionReachesAllNodesThroughAFollower() {
        int follower = cluster.coordinatorOf(0) == 1 ? 2 : 1;
        // Leaves space for names, ids and lengths.
        ByteString data = ByteString.copyFrom(new byte[LARGEST - 1_000]);
        AppendRequest.Builder append = AppendRequest.newBuilder();
        append.addEvents(Requests.event("largest", "Large", "").toBuilder().setData(data));
        cluster.node(follower).events().append(append.build());

        for (int number : cluster.numbers()) {
            // A node that was down may still be catching up, and refuses writes until then.
            Awaitility.await("n" + number)
                    .atMost(Duration.ofMinutes(2))
                    .ignoreException(StatusRuntimeException.class)
                    .untilAsserted(() ->
                            assertThat(readLargestTransaction(cluster.node(number)))
                                    .singleElement()
                                    .extracting(RecordedEvent::getData)
                                    .isEqualTo(data));
        }
        append.addEvents(Requests.event("largest", "OneMore", ""));
        append.setEvents(
                0,
                append.getEvents(0).toBuilder()
                        .setId(Requests.event("s", "t", "").getId())
                        .setData(ByteString.copyFrom(new byte[LARGEST - 10])));
        assertThat(
                        GrpcError.by(() -> cluster.node(follower).events().append(append.build()))
                                .code())
                .isEqualTo("TOO_LARGE");
    }

    private static List<RecordedEvent> readLargestTransaction(Node node) {
        List<RecordedEvent> read = new ArrayList<>();
        node.events()
                .readStream(
                        ReadStreamRequest.newBuilder()
                                .setStream("largest")
                                .setConsistency(Consistency.LINEARIZABLE)
                                .build())
                .forEachRemaining(response -> read.addAll(response.getEventsList()));
        return read;
    }

    @Test
    void aLimitThatTheTransportCannotCarryStopsTheStart() {
        Outcome outcome =
                LocalCluster.of(
                                TestEnvironment.folder(ClusterMemoryIT.class, "too-large"),
                                1,
                                launcher ->
                                        launcher.with(TRANSACTION_BYTES, "9M")
                                                .with("ridgeline.limits.call-bytes", "16M"))
                        .launcher(1)
                        .startExpectingFailure();

        assertThat(outcome.exit()).isEqualTo(1);
        assertThat(outcome.err()).contains(TRANSACTION_BYTES, Integer.toString(LARGEST));
    }

    @Test
    void bulkLoadWithANodeDownDoesNotStopTheOthers() throws Exception {
        int coordinator = cluster.coordinatorOf(0);
        int victim = coordinator == 3 ? 2 : 3;
        cluster.kill(victim);
        long end = System.nanoTime() + Duration.ofSeconds(SECONDS).toNanos();
        try (RidgelineClient client =
                        RidgelineClient.builder()
                                .servers(cluster.addresses())
                                .timeout(Duration.ofSeconds(60))
                                .build();
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            List<Future<?>> writers = new ArrayList<>();
            for (int i = 0; i < STREAMS; i++) {
                String stream = "bulk-" + i;
                writers.add(
                        threads.submit(() -> {
                            while (System.nanoTime() - end < 0) {
                                withHundredEvents(client.append(stream)).send();
                            }
                        }));
            }
            for (Future<?> writer : writers) {
                writer.get();
            }
        }
        for (int number : cluster.numbers()) {
            if (number != victim) {
                assertThat(cluster.node(number).process().isAlive()).as("n%d", number).isTrue();
            }
        }
        cluster.restart(victim);
        for (int i = 0; i < STREAMS; i++) {
            awaitEvents(cluster.node(victim), "bulk-" + i);
        }
    }

    /// Waits until a node that was down has caught up with the partition of a stream.
    private static void awaitEvents(Node node, String stream) {
        ReadStreamRequest lastEvent =
                ReadStreamRequest.newBuilder()
                        .setStream(stream)
                        .setDirection(Direction.BACKWARD)
                        .setLimit(1)
                        .setConsistency(Consistency.LINEARIZABLE)
                        .build();
        Awaitility.await(stream)
                .atMost(Duration.ofMinutes(2))
                .ignoreException(StatusRuntimeException.class)
                .until(() -> node.events().readStream(lastEvent).hasNext());
    }

    private static Append withHundredEvents(Append append) {
        for (int i = 0; i < 100; i++) {
            append.event(EventData.of("Happened", "application/octet-stream", new byte[256]));
        }
        return append;
    }
}
