package io.ridgeline.runtime.node.service;

import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCallHandler;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.ServiceDescriptor;
import io.grpc.stub.ServerCalls;
import io.grpc.stub.StreamObserver;
import io.quarkus.grpc.GrpcService;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.GetRoutingRequest;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.ReadQueryRequest;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.ReportProgressRequest;
import io.ridgeline.api.v1.ReportProgressResponse;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.runtime.append.AppendService;
import io.ridgeline.runtime.call.ParsingCallHandler;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.layout.GetRoutingCall;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.subscribe.SubscribeService;
import io.ridgeline.runtime.wire.ByteArrayMarshaller;
import io.ridgeline.runtime.wire.EncodedMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/// The gRPC service for clients.
///
/// Its methods are bound without the generated base class, so that appends are parsed directly from
/// the received bytes, and events are sent as bytes, without protobuf objects in between.
@GrpcService
public final class EventStoreService implements BindableService {
    private static final long YEAR_NANOS = TimeUnit.DAYS.toNanos(365);

    private final AppendService appends;
    private final ReadService reads;
    private final SubscribeService subscriptions;
    private final NodeContext context;

    EventStoreService(Node node) {
        context = node.context();
        subscriptions = node.subscriptions();
        appends = node.appends();
        reads = node.reads();
    }

    @Override
    public ServerServiceDefinition bindService() {
        DefinitionBuilder definition = new DefinitionBuilder(EventStoreGrpc.getServiceDescriptor());
        definition.bind(
                raw(EventStoreGrpc.getAppendMethod()),
                (call, headers) -> appends.append(call, callDeadlineNanos()));
        definition.bind(
                raw(EventStoreGrpc.getAppendStreamMethod()),
                (call, headers) -> appends.appendStream(call, callDeadlineNanos()));
        definition.bind(
                raw(EventStoreGrpc.getAppendAcrossMethod()),
                ServerCalls.asyncUnaryCall((message, response) ->
                        appends.appendAcross(message, callDeadlineNanos(), response)));
        definition.bind(
                raw(EventStoreGrpc.getReadStreamMethod()),
                new ParsingCallHandler<>(
                        ReadStreamRequest.parser(),
                        call -> reads.readStream(call, callDeadlineNanos())));
        definition.bind(
                raw(EventStoreGrpc.getReadPartitionMethod()),
                new ParsingCallHandler<>(
                        ReadPartitionRequest.parser(),
                        call -> reads.readPartition(call, callDeadlineNanos())));
        definition.bind(
                raw(EventStoreGrpc.getReadAllMethod()),
                new ParsingCallHandler<>(
                        ReadAllRequest.parser(), call -> reads.readAll(call, callDeadlineNanos())));
        definition.bind(
                raw(EventStoreGrpc.getReadQueryMethod()),
                new ParsingCallHandler<>(
                        ReadQueryRequest.parser(),
                        call -> reads.readQuery(call, callDeadlineNanos())));
        definition.bind(
                raw(EventStoreGrpc.getGetBoundsMethod()),
                new ParsingCallHandler<>(
                        GetBoundsRequest.parser(),
                        call -> reads.getBounds(call, callDeadlineNanos())));
        definition.bind(
                raw(EventStoreGrpc.getGetEventMethod()),
                new ParsingCallHandler<>(
                        GetEventRequest.parser(),
                        call -> reads.getEvent(call, callDeadlineNanos())));
        definition.bind(
                raw(EventStoreGrpc.getShortReadsMethod()),
                (call, headers) -> reads.shortReads(call));
        definition.bind(
                raw(EventStoreGrpc.getSubscribeMethod()),
                new ParsingCallHandler<>(SubscribeRequest.parser(), subscriptions::subscribe));
        definition.bind(
                raw(EventStoreGrpc.getGetRoutingMethod()),
                new ParsingCallHandler<>(
                        GetRoutingRequest.parser(), call -> new GetRoutingCall(call, context)));
        definition.bind(
                raw(EventStoreGrpc.getReportProgressMethod()),
                new ParsingCallHandler<>(
                        ReportProgressRequest.parser(),
                        call ->
                                ServerCalls.asyncUnaryCall(this::reportProgress)
                                        .startCall(call, new Metadata())));
        return definition.build();
    }

    private void reportProgress(
            ReportProgressRequest report, StreamObserver<EncodedMessage> observer) {
        subscriptions.open().onProgress(report);
        observer.onNext(
                EncodedMessage.of(ReportProgressResponse.getDefaultInstance().toByteArray()));
        observer.onCompleted();
    }

    private static long callDeadlineNanos() {
        Deadline deadline = Context.current().getDeadline();
        long left = deadline == null ? YEAR_NANOS : deadline.timeRemaining(TimeUnit.NANOSECONDS);
        return System.nanoTime() + Math.min(left, YEAR_NANOS);
    }

    private static MethodDescriptor<byte[], EncodedMessage> raw(MethodDescriptor<?, ?> method) {
        return method.toBuilder(ByteArrayMarshaller.MARSHALLER, EncodedMessage.MARSHALLER).build();
    }

    /// Builds the service definition. Its descriptor must contain the same method objects that are
    /// bound.
    private static final class DefinitionBuilder {
        private final ServiceDescriptor.Builder descriptor;
        private final List<ServerMethodDefinition<?, ?>> methods = new ArrayList<>();

        DefinitionBuilder(ServiceDescriptor generated) {
            descriptor =
                    ServiceDescriptor.newBuilder(generated.getName())
                            .setSchemaDescriptor(generated.getSchemaDescriptor());
        }

        <Q, R> void bind(MethodDescriptor<Q, R> method, ServerCallHandler<Q, R> handler) {
            descriptor.addMethod(method);
            methods.add(ServerMethodDefinition.create(method, handler));
        }

        ServerServiceDefinition build() {
            ServerServiceDefinition.Builder builder =
                    ServerServiceDefinition.builder(descriptor.build());
            methods.forEach(builder::addMethod);
            return builder.build();
        }
    }
}
