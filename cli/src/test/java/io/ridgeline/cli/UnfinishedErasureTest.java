package io.ridgeline.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.EraseRequest;
import io.ridgeline.api.v1.EraseResponse;
import io.ridgeline.api.v1.ErasureGrpc;
import io.ridgeline.api.v1.ErasureReceipt;
import io.ridgeline.api.v1.ExportReplicaRequest;
import io.ridgeline.api.v1.ExportReplicaResponse;
import io.ridgeline.api.v1.GetErasureReceiptRequest;
import io.ridgeline.api.v1.GetStatusRequest;
import io.ridgeline.api.v1.GetStatusResponse;
import io.ridgeline.api.v1.NodeErasure;
import io.ridgeline.api.v1.RejoinPartitionRequest;
import io.ridgeline.api.v1.RejoinPartitionResponse;
import io.ridgeline.client.fake.FakeServer;
import io.ridgeline.client.fake.InMemoryEventStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Commands against a node that has a fenced replica with one erasure.
class UnfinishedErasureTest {
    private final InMemoryEventStore store = new InMemoryEventStore();
    private final FakeServer server = new FakeServer(store, "n1");
    private final List<String> changes = new CopyOnWriteArrayList<>();
    private volatile boolean erasesOnlyAfterRejoin;
    private volatile boolean listsErasures = true;
    private volatile boolean isRefusedHalfway;
    private volatile boolean erasesAfterReceipt;
    private volatile boolean hasIssuedReceipt;

    @BeforeEach
    void start() {
        FakeServer.cluster(List.of(server), List.of(Set.of(0, 1, 2, 3)));
        store.append("ann", "Told", 1);
        server.serve(new FencedReplica());
        server.serve(new Eraser());
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private CommandRun run(String... arguments) {
        return CommandRun.of(server.address(), "", Set.of(), arguments);
    }

    private CommandRun rejoin(String... options) {
        return run(
                Stream.concat(
                                Stream.of(
                                        "partition",
                                        "rejoin",
                                        "0",
                                        "--node=n1",
                                        "--discard-events",
                                        "--yes"),
                                Stream.of(options))
                        .toArray(String[]::new));
    }

    @Test
    void aReplicaStaysUntilItsErasuresAreRepeated() {
        erasesOnlyAfterRejoin = true;
        CommandRun refused = rejoin();
        assertThat(changes).isEmpty();
        assertThat(refused.err()).contains("no replica was deleted", "--export-erasures");

        erasesOnlyAfterRejoin = false;
        assertThat(rejoin().exit()).isZero();
        assertThat(changes).containsExactly("erase", "rejoin");
    }

    @Test
    void aReplicaStaysIfTheRequestForItsErasuresTimesOut() {
        listsErasures = false;
        CommandRun refused = rejoin();
        assertThat(changes).isEmpty();
        assertThat(refused.err()).contains("nothing was changed", "could not be read");
    }

    @Test
    void exportedErasuresCanFollowTheRejoin(@TempDir Path folder) {
        erasesOnlyAfterRejoin = true;
        Path file = folder.resolve("erased.jsonl");
        assertThat(rejoin("--export-erasures=" + file).exit()).isZero();
        assertThat(changes).containsExactly("rejoin", "erase");
        assertThat(file)
                .hasContent(
                        "{\"partitionKey\":\"ann\",\"id\":\"00000000-0000-0000-0000-000000000000\"}");
    }

    @Test
    void anEarlierExportIsNoticedBeforeAnyFileIsWritten(@TempDir Path folder) throws IOException {
        Path events = Files.createFile(folder.resolve("lost.jsonl"));
        Path erasures = folder.resolve("erased.jsonl");
        assertThat(
                        run(
                                        "partition",
                                        "rejoin",
                                        "0",
                                        "--node=n1",
                                        "--export=" + events,
                                        "--export-erasures=" + erasures)
                                .err())
                .contains(events + " exists");
        assertThat(erasures).doesNotExist();
    }

    @Test
    void anErasureThatIsRefusedHalfwayNamesItsId() {
        isRefusedHalfway = true;
        assertThat(run("erase", "--stream=ann", "--yes", "--id=7").err())
                .contains("repeat the command with --id 7");
    }

    @Test
    void aReceiptFromBeforeTheErasureDoesNotConfirmIt() {
        erasesAfterReceipt = true;
        assertThat(run("erase", "--stream=ann", "--receipt").exit()).isOne();
    }

    private static <R> void answer(StreamObserver<R> call, R response) {
        call.onNext(response);
        call.onCompleted();
    }

    private final class FencedReplica extends AdminGrpc.AdminImplBase {
        @Override
        public void getStatus(GetStatusRequest request, StreamObserver<GetStatusResponse> call) {
            GetStatusResponse.Builder status = GetStatusResponse.newBuilder().setNode("n1");
            status.addMembersBuilder()
                    .setNode("n1")
                    .setState("alive")
                    .setClientAddress(server.address());
            status.addPartitionsBuilder().addReplicas("n1").getLogBuilder().setFenced(true);
            answer(call, status.build());
        }

        @Override
        public void exportReplica(
                ExportReplicaRequest request, StreamObserver<ExportReplicaResponse> call) {
            if (!listsErasures) {
                call.onError(Status.DEADLINE_EXCEEDED.asException());
                return;
            }
            ExportReplicaResponse.Builder page = ExportReplicaResponse.newBuilder();
            page.getErasedBuilder()
                    .addKeysBuilder()
                    .setPartitionKey("ann")
                    .setId(ByteString.copyFrom(new byte[16]));
            answer(call, page.build());
        }

        @Override
        public void rejoinPartition(
                RejoinPartitionRequest request, StreamObserver<RejoinPartitionResponse> call) {
            changes.add("rejoin");
            answer(call, RejoinPartitionResponse.getDefaultInstance());
        }
    }

    private final class Eraser extends ErasureGrpc.ErasureImplBase {
        @Override
        public void erase(EraseRequest request, StreamObserver<EraseResponse> call) {
            if (changes.isEmpty() ? erasesOnlyAfterRejoin : isRefusedHalfway) {
                call.onError(Status.FAILED_PRECONDITION.asException());
                return;
            }
            changes.add("erase");
            answer(
                    call,
                    EraseResponse.newBuilder()
                            .setHasMore(isRefusedHalfway)
                            .setEvents(
                                    isRefusedHalfway || (erasesAfterReceipt && !hasIssuedReceipt)
                                            ? 1
                                            : 0)
                            .build());
        }

        @Override
        public void getErasureReceipt(
                GetErasureReceiptRequest request, StreamObserver<ErasureReceipt> call) {
            hasIssuedReceipt = true;
            answer(
                    call,
                    ErasureReceipt.newBuilder()
                            .addNodes(
                                    NodeErasure.newBuilder()
                                            .setNode("n1")
                                            .setState(NodeErasure.State.FINISHED))
                            .build());
        }
    }
}
