package io.ridgeline.it.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Any;
import com.google.rpc.Code;
import com.google.rpc.ErrorInfo;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.protobuf.StatusProto;
import io.grpc.stub.StreamObserver;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.AppendResponse;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.EventStoreGrpc.EventStoreBlockingStub;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.it.events.GrpcError;
import io.ridgeline.it.events.Requests;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class QuorumRetriesTest {
    private static final String NO_QUORUM = "QUORUM_UNAVAILABLE";
    private static final String RESPONSE = "a response";
    private static final String END = "the end";
    private static final AppendRequest APPEND = Requests.append(Requests.event("s", "T", "{}"));
    private static final ReadStreamRequest READ = ReadStreamRequest.getDefaultInstance();

    private final List<Object> received = new CopyOnWriteArrayList<>();
    private volatile Iterator<String> script = List.<String>of().iterator();
    private final Server server;
    private final ManagedChannel channel;

    QuorumRetriesTest() throws IOException {
        server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(new ScriptedNode())
                        .build()
                        .start();
        channel =
                NettyChannelBuilder.forAddress(server.getListenSockets().getFirst())
                        .usePlaintext()
                        .build();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    private EventStoreBlockingStub stub(boolean isUnprovoked, Duration patience) {
        return EventStoreGrpc.newBlockingStub(channel)
                .withInterceptors(new QuorumRetries(() -> isUnprovoked, patience));
    }

    private EventStoreBlockingStub stubOf(boolean isUnprovoked, String... steps) {
        script = List.of(steps).iterator();
        return stub(isUnprovoked, Duration.ofMinutes(1));
    }

    @Test
    void anAppendIsRepeatedUntilTheQuorumIsBack() {
        assertThat(stubOf(true, NO_QUORUM, NO_QUORUM, RESPONSE, END).append(APPEND)).isNotNull();
        assertThat(received).containsExactly(APPEND, APPEND, APPEND);
    }

    @Test
    void aRepeatedReadReturnsEachResponseOnce() {
        List<ReadResponse> responses = new ArrayList<>();
        stubOf(true, NO_QUORUM, RESPONSE, RESPONSE, RESPONSE, END)
                .readStream(READ)
                .forEachRemaining(responses::add);
        assertThat(responses).hasSize(3);
        assertThat(received).containsExactly(READ, READ);
    }

    @Test
    void aReadThatHasBegunIsNotRepeated() {
        Iterator<ReadResponse> read = stubOf(true, RESPONSE, NO_QUORUM).readStream(READ);
        assertThat(GrpcError.by(() -> read.forEachRemaining(_ -> {})).code()).isEqualTo(NO_QUORUM);
        assertThat(received).containsExactly(READ);
    }

    @Test
    void aTestThatHasDisturbedItsClusterGetsTheFirstRefusal() {
        assertThat(errorOf(stubOf(false, NO_QUORUM))).isEqualTo(NO_QUORUM);
        assertThat(received).containsExactly(APPEND);
    }

    @Test
    void otherRefusalsAreNotRepeated() {
        assertThat(errorOf(stubOf(true, "NOT_COORDINATOR"))).isEqualTo("NOT_COORDINATOR");
        assertThat(received).containsExactly(APPEND);
    }

    @Test
    void aQuorumThatStaysAwayFailsTheCall() {
        script = Stream.generate(() -> NO_QUORUM).iterator();
        assertThat(errorOf(stub(true, Duration.ZERO))).isEqualTo(NO_QUORUM);
        assertThat(received).hasSizeGreaterThan(1);
    }

    private static String errorOf(EventStoreBlockingStub stub) {
        return GrpcError.by(() -> stub.append(APPEND)).code();
    }

    private final class ScriptedNode extends EventStoreGrpc.EventStoreImplBase {
        @Override
        public void append(AppendRequest request, StreamObserver<AppendResponse> responses) {
            play(request, responses, AppendResponse.getDefaultInstance());
        }

        @Override
        public void readStream(ReadStreamRequest request, StreamObserver<ReadResponse> responses) {
            play(request, responses, ReadResponse.getDefaultInstance());
        }

        private <A> void play(Object request, StreamObserver<A> responses, A response) {
            received.add(request);
            String step = script.next();
            for (; step.equals(RESPONSE); step = script.next()) {
                responses.onNext(response);
            }
            if (step.equals(END)) {
                responses.onCompleted();
                return;
            }
            ErrorInfo reason =
                    ErrorInfo.newBuilder().setDomain("ridgeline").setReason(step).build();
            responses.onError(
                    StatusProto.toStatusRuntimeException(
                            com.google.rpc.Status.newBuilder()
                                    .setCode(Code.UNAVAILABLE_VALUE)
                                    .addDetails(Any.pack(reason))
                                    .build()));
        }
    }
}
