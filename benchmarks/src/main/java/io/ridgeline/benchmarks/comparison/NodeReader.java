package io.ridgeline.benchmarks.comparison;

import io.grpc.CallOptions;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.ClientCalls;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.wire.ProtoReader;
import io.ridgeline.benchmarks.baseline.ByteArrayMarshaller;
import java.util.Iterator;
import java.util.List;

/// Reads through one given node, which the Java client cannot be told to do.
final class NodeReader implements AutoCloseable {
    private static final MethodDescriptor<byte[], byte[]> READ_ALL =
            MethodDescriptor.newBuilder(new ByteArrayMarshaller(), new ByteArrayMarshaller())
                    .setType(MethodDescriptor.MethodType.SERVER_STREAMING)
                    .setFullMethodName("ridgeline.v1.EventStore/ReadAll")
                    .build();

    private final ManagedChannel channel;

    NodeReader(String address) {
        channel = NettyChannelBuilder.forTarget(address).usePlaintext().build();
    }

    /// Measures a replay of some partitions. The events are counted, but not decoded.
    Measurement replay(List<Integer> partitions) {
        byte[] request =
                ReadAllRequest.newBuilder().addAllPartitions(partitions).build().toByteArray();
        long began = System.nanoTime();
        long events = 0;
        Iterator<byte[]> responses =
                ClientCalls.blockingServerStreamingCall(
                        channel, READ_ALL, CallOptions.DEFAULT, request);
        while (responses.hasNext()) {
            byte[] response = responses.next();
            ProtoReader reader = new ProtoReader(response, 0, response.length);
            for (int field = reader.field(); field != 0; field = reader.field()) {
                events += field == ReadResponse.EVENTS_FIELD_NUMBER ? 1 : 0;
                reader.skip();
            }
        }
        return new Measurement(events * 1e9 / (System.nanoTime() - began), 0);
    }

    @Override
    public void close() {
        channel.shutdownNow();
    }
}
