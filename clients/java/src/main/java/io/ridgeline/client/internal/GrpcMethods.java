package io.ridgeline.client.internal;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.ridgeline.api.v1.ConsumeRequest;
import io.ridgeline.api.v1.ConsumerGroupsGrpc;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.ReadQueryRequest;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.SubscribeRequest;
import java.util.List;

/// The gRPC methods of appends, reads and subscriptions, with messages as bytes.
final class GrpcMethods {
    static final MethodDescriptor<List<byte[]>, List<byte[]>> APPEND =
            EventStoreGrpc.getAppendMethod().toBuilder(
                            BytesMarshaller.INSTANCE, BytesMarshaller.INSTANCE)
                    .build();
    static final MethodDescriptor<List<byte[]>, List<byte[]>> APPEND_STREAM =
            EventStoreGrpc.getAppendStreamMethod().toBuilder(
                            BytesMarshaller.INSTANCE, BytesMarshaller.INSTANCE)
                    .build();

    static final MethodDescriptor<List<byte[]>, List<ShortReadResults.Result>> SHORT_READS =
            EventStoreGrpc.getShortReadsMethod().toBuilder(
                            BytesMarshaller.INSTANCE, ShortReadResults.MARSHALLER)
                    .build();

    static final MethodDescriptor<ConsumeRequest, List<byte[]>> CONSUME =
            ConsumerGroupsGrpc.getConsumeMethod().toBuilder(
                            ProtoUtils.marshaller(ConsumeRequest.getDefaultInstance()),
                            BytesMarshaller.INSTANCE)
                    .build();

    private GrpcMethods() {}

    /// {@return the method for a read or subscription request}
    static MethodDescriptor<Message, List<byte[]>> feedOf(Message request) {
        if (request instanceof ReadStreamRequest) {
            return feed(EventStoreGrpc.getReadStreamMethod(), request);
        } else if (request instanceof ReadPartitionRequest) {
            return feed(EventStoreGrpc.getReadPartitionMethod(), request);
        } else if (request instanceof ReadQueryRequest) {
            return feed(EventStoreGrpc.getReadQueryMethod(), request);
        } else if (request instanceof ReadAllRequest) {
            return feed(EventStoreGrpc.getReadAllMethod(), request);
        } else if (request instanceof SubscribeRequest) {
            return feed(EventStoreGrpc.getSubscribeMethod(), request);
        }
        throw new IllegalArgumentException("no call takes a " + request.getClass().getName());
    }

    private static MethodDescriptor<Message, List<byte[]>> feed(
            MethodDescriptor<?, ?> method, Message request) {
        return method.toBuilder(
                        ProtoUtils.marshaller(request.getDefaultInstanceForType()),
                        BytesMarshaller.INSTANCE)
                .build();
    }
}
