package io.ridgeline.benchmarks.calls;

import com.google.protobuf.CodedInputStream;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.MethodDescriptor.MethodType;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.EpollSocketChannel;
import io.ridgeline.api.v1.AppendCondition;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.Consistency;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.NewEvent;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.StreamCondition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/// A connection in one of the protocols on gRPC.
public abstract sealed class GrpcConnection implements Connection {
    private static final byte[] DATA = new byte[EVENT_BYTES];
    private static final String TYPE = "Measured";
    private static final int WINDOW_BYTES = 1 << 20;

    private final ManagedChannel channel;

    private GrpcConnection(EventLoopGroup loop, int port) {
        channel =
                NettyChannelBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                        .eventLoopGroup(loop)
                        .channelType(EpollSocketChannel.class)
                        .directExecutor()
                        .disableRetry()
                        .flowControlWindow(WINDOW_BYTES)
                        .usePlaintext()
                        .build();
    }

    private static MethodDescriptor<byte[], byte[]> method(String name, MethodType type) {
        return MethodDescriptor.newBuilder(new ByteArrayMarshaller(), new ByteArrayMarshaller())
                .setFullMethodName(name)
                .setType(type)
                .build();
    }

    final CompletableFuture<List<byte[]>> call(
            MethodDescriptor<byte[], byte[]> method, Fields... requests) {
        CompletableFuture<List<byte[]>> result = new CompletableFuture<>();
        List<byte[]> answers = new ArrayList<>();
        ClientCall<byte[], byte[]> call = channel.newCall(method, CallOptions.DEFAULT);
        call.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onMessage(byte[] answer) {
                        answers.add(answer);
                    }

                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        if (status.isOk()) {
                            result.complete(answers);
                        } else {
                            result.completeExceptionally(status.asException());
                        }
                    }
                },
                new Metadata());
        call.request(Integer.MAX_VALUE);
        for (Fields request : requests) {
            call.sendMessage(request.build());
        }
        call.halfClose();
        return result;
    }

    /// KurrentDB's protocol. A token is the length of the stream.
    public static final class KurrentDb extends GrpcConnection {
        private static final String SERVICE = "event_store.client.streams.Streams/";
        private static final MethodDescriptor<byte[], byte[]> APPEND =
                method(SERVICE + "Append", MethodType.CLIENT_STREAMING);
        private static final MethodDescriptor<byte[], byte[]> READ =
                method(SERVICE + "Read", MethodType.SERVER_STREAMING);

        /// Connects to a port of this machine.
        public KurrentDb(EventLoopGroup loop, int port) {
            super(loop, port);
        }

        @Override
        public CompletableFuture<Long> append(String stream, long token) {
            Fields options = new Fields().message(1, new Fields().text(3, stream));
            ThreadLocalRandom random = ThreadLocalRandom.current();
            Fields id =
                    new Fields()
                            .message(
                                    1,
                                    new Fields()
                                            .number(1, random.nextLong())
                                            .number(2, random.nextLong()));
            Fields event =
                    new Fields()
                            .message(1, id)
                            .message(2, new Fields().text(1, "type").text(2, TYPE))
                            .message(
                                    2,
                                    new Fields()
                                            .text(1, "content-type")
                                            .text(2, "application/octet-stream"))
                            .bytes(4, DATA);
            return call(
                            APPEND,
                            new Fields()
                                    .message(
                                            1,
                                            token == 0
                                                    ? options.empty(3)
                                                    : options.number(2, token - 1)),
                            new Fields().message(2, event))
                    .thenApply(answers -> {
                        if (Fields.countFirst(answers) != 1) {
                            throw new IllegalStateException(
                                    "the append to " + stream + " was refused");
                        }
                        return token + 1;
                    });
        }

        @Override
        public CompletableFuture<Integer> read(String stream, int limit) {
            Fields source = new Fields().message(1, new Fields().text(3, stream)).empty(3);
            return call(
                            READ,
                            new Fields()
                                    .message(
                                            1,
                                            new Fields()
                                                    .message(1, source)
                                                    .number(5, limit)
                                                    .empty(8)
                                                    .message(9, new Fields().empty(1))))
                    .thenApply(Fields::countFirst);
        }
    }

    /// Ridgeline's own API, without the shared calls of the Java client. A token is the length of
    /// the stream.
    public static final class Ridgeline extends GrpcConnection {
        private static final MethodDescriptor<byte[], byte[]> APPEND =
                method(EventStoreGrpc.getAppendMethod().getFullMethodName(), MethodType.UNARY);
        private static final MethodDescriptor<byte[], byte[]> READ =
                method(
                        EventStoreGrpc.getReadStreamMethod().getFullMethodName(),
                        MethodType.SERVER_STREAMING);

        /// Connects to a port of this machine.
        public Ridgeline(EventLoopGroup loop, int port) {
            super(loop, port);
        }

        @Override
        public CompletableFuture<Long> append(String stream, long token) {
            byte[] id = new byte[2 * Long.BYTES];
            ThreadLocalRandom.current().nextBytes(id);
            Fields condition = new Fields().text(StreamCondition.STREAM_FIELD_NUMBER, stream);
            Fields request =
                    new Fields()
                            .text(AppendRequest.PARTITION_KEY_FIELD_NUMBER, stream)
                            .message(
                                    AppendRequest.EVENTS_FIELD_NUMBER,
                                    new Fields()
                                            .bytes(NewEvent.ID_FIELD_NUMBER, id)
                                            .text(NewEvent.STREAM_FIELD_NUMBER, stream)
                                            .text(NewEvent.TYPE_FIELD_NUMBER, TYPE)
                                            .bytes(NewEvent.DATA_FIELD_NUMBER, DATA))
                            .message(
                                    AppendRequest.CONDITIONS_FIELD_NUMBER,
                                    new Fields()
                                            .message(
                                                    AppendCondition.STREAM_FIELD_NUMBER,
                                                    token == 0
                                                            ? condition.empty(
                                                                    StreamCondition
                                                                            .EMPTY_FIELD_NUMBER)
                                                            : condition.number(
                                                                    StreamCondition
                                                                            .EXACT_VERSION_FIELD_NUMBER,
                                                                    token - 1)));
            return call(APPEND, request).thenApply(_ -> token + 1);
        }

        @Override
        public CompletableFuture<Integer> read(String stream, int limit) {
            return call(
                            READ,
                            new Fields()
                                    .text(ReadStreamRequest.PARTITION_KEY_FIELD_NUMBER, stream)
                                    .text(ReadStreamRequest.STREAM_FIELD_NUMBER, stream)
                                    .number(
                                            ReadStreamRequest.CONSISTENCY_FIELD_NUMBER,
                                            Consistency.LINEARIZABLE_VALUE)
                                    .number(ReadStreamRequest.LIMIT_FIELD_NUMBER, limit))
                    .thenApply(Fields::countFirst);
        }
    }

    /// UmaDB's protocol, in which a stream is a tag. A token is the position of its last event.
    public static final class UmaDb extends GrpcConnection {
        private static final MethodDescriptor<byte[], byte[]> APPEND =
                method("umadb.v1.DCB/Append", MethodType.UNARY);
        private static final MethodDescriptor<byte[], byte[]> READ =
                method("umadb.v1.DCB/Read", MethodType.SERVER_STREAMING);

        /// Connects to a port of this machine.
        public UmaDb(EventLoopGroup loop, int port) {
            super(loop, port);
        }

        private static Fields query(String stream) {
            return new Fields().message(1, new Fields().text(2, stream));
        }

        @Override
        public CompletableFuture<Long> append(String stream, long token) {
            Fields event = new Fields().text(1, TYPE).text(2, stream).bytes(3, DATA);
            return call(
                            APPEND,
                            new Fields()
                                    .message(1, event)
                                    .message(
                                            2,
                                            new Fields()
                                                    .message(1, query(stream))
                                                    .number(2, token)))
                    .thenApply(answers -> position(answers.getFirst()));
        }

        private static long position(byte[] answer) {
            try {
                CodedInputStream in = CodedInputStream.newInstance(answer);
                in.readTag();
                return in.readUInt64();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }

        @Override
        public CompletableFuture<Integer> read(String stream, int limit) {
            return call(READ, new Fields().message(1, query(stream)).number(4, limit))
                    .thenApply(Fields::countFirst);
        }
    }
}
