package io.ridgeline.runtime.call;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Server;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.ServerCalls;
import io.ridgeline.runtime.memory.MemoryShare;
import io.ridgeline.runtime.wire.ByteArrayMarshaller;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/// gRPC has no method to reset a call, so this tests the way in which [TrackedCall#reset] does it.
@NullMarked
class TrackedCallTest {
    private static final MethodDescriptor<byte[], byte[]> METHOD =
            MethodDescriptor.<byte[], byte[]>newBuilder()
                    .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                    .setFullMethodName("test/Stream")
                    .setRequestMarshaller(ByteArrayMarshaller.MARSHALLER)
                    .setResponseMarshaller(ByteArrayMarshaller.MARSHALLER)
                    .build();

    @Test
    void aResetEndsACallWhoseClientReadsNothing() throws Exception {
        CompletableFuture<TrackedCall> call = new CompletableFuture<>();
        RequestLimiter limiter =
                new RequestLimiter(
                        new MemoryShare(1 << 20),
                        new ClientBudget(new MemoryShare(1 << 20)),
                        1 << 20,
                        Duration.ofMinutes(1));
        Server server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addStreamTracerFactory(limiter)
                        .intercept(limiter)
                        .addService(
                                ServerServiceDefinition.builder("test")
                                        .addMethod(
                                                METHOD,
                                                ServerCalls.asyncServerStreamingCall(
                                                        (_, responses) -> {
                                                            responses.onNext(new byte[4 << 20]);
                                                            call.complete(TrackedCall.current());
                                                        }))
                                        .build())
                        .build()
                        .start();
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("localhost", server.getPort())
                        .usePlaintext()
                        .build();
        try {
            CompletableFuture<Status> ended = new CompletableFuture<>();
            ClientCall<byte[], byte[]> client = channel.newCall(METHOD, CallOptions.DEFAULT);
            client.start(
                    new ClientCall.Listener<>() {
                        @Override
                        public void onClose(Status status, Metadata trailers) {
                            ended.complete(status);
                        }
                    },
                    new Metadata());
            client.request(1);
            client.sendMessage(new byte[1]);
            client.halfClose();

            call.join().reset();

            assertThat(ended.join().getCode()).isEqualTo(Status.Code.CANCELLED);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }
}
