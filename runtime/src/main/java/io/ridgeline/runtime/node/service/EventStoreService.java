package io.ridgeline.runtime.node.service;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.BindableService;
import io.grpc.Context;
import io.grpc.Deadline;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.grpc.stub.ServerCalls;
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
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.runtime.append.AppendService;
import io.ridgeline.runtime.call.ParsingCallHandler;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.layout.Routing;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.read.ReadScope;
import io.ridgeline.runtime.read.ReadService;
import io.ridgeline.runtime.subscribe.SubscribeService;
import io.ridgeline.runtime.wire.EncodedMessage;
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
        context = node.features().context();
        subscriptions = node.features().subscriptions();
        appends = node.features().appends();
        reads = node.features().reads();
    }

    @Override
    public ServerServiceDefinition bindService() {
        DefinitionBuilder definition = new DefinitionBuilder(EventStoreGrpc.getServiceDescriptor());
        definition.bind(
                EventStoreGrpc.getAppendMethod(),
                (call, _) -> appends.append(call, callDeadlineNanos()));
        definition.bind(
                EventStoreGrpc.getAppendStreamMethod(),
                (call, _) -> appends.appendStream(call, callDeadlineNanos()));
        definition.bind(
                EventStoreGrpc.getAppendAcrossMethod(),
                ServerCalls.asyncUnaryCall((message, response) ->
                        appends.appendAcross(message, callDeadlineNanos(), response)));
        definition.bind(
                EventStoreGrpc.getReadStreamMethod(),
                read(ReadStreamRequest.parser(), reads::readStream));
        definition.bind(
                EventStoreGrpc.getReadPartitionMethod(),
                read(ReadPartitionRequest.parser(), reads::readPartition));
        definition.bind(
                EventStoreGrpc.getReadAllMethod(), read(ReadAllRequest.parser(), reads::readAll));
        definition.bind(
                EventStoreGrpc.getReadQueryMethod(),
                read(ReadQueryRequest.parser(), reads::readQuery));
        definition.bind(
                EventStoreGrpc.getGetBoundsMethod(),
                read(GetBoundsRequest.parser(), reads::getBounds));
        definition.bind(
                EventStoreGrpc.getGetEventMethod(),
                read(GetEventRequest.parser(), reads::getEvent));
        definition.bind(EventStoreGrpc.getShortReadsMethod(), reads::shortReads);
        definition.bind(
                EventStoreGrpc.getSubscribeMethod(),
                read(
                        SubscribeRequest.parser(),
                        (call, scope, _) -> subscriptions.subscribe(call, scope)));
        definition.bind(
                EventStoreGrpc.getGetRoutingMethod(),
                ParsingCallHandler.unary(
                        GetRoutingRequest.parser(), _ -> Routing.describe(context)));
        definition.bind(
                EventStoreGrpc.getReportProgressMethod(),
                ParsingCallHandler.unary(
                        ReportProgressRequest.parser(), subscriptions.open()::onProgress));
        return definition.build();
    }

    private <Q extends MessageLite> ServerCallHandler<byte[], EncodedMessage> read(
            Parser<Q> parser, ReadMethod<Q> method) {
        return (call, headers) ->
                new ParsingCallHandler<>(
                                parser,
                                parsed ->
                                        method.start(
                                                parsed, reads.scope(headers), callDeadlineNanos()))
                        .startCall(call, headers);
    }

    private interface ReadMethod<Q> {
        ServerCall.Listener<Q> start(
                ServerCall<Q, EncodedMessage> call, ReadScope scope, long deadlineNanos);
    }

    private static long callDeadlineNanos() {
        Deadline deadline = Context.current().getDeadline();
        long left = deadline == null ? YEAR_NANOS : deadline.timeRemaining(TimeUnit.NANOSECONDS);
        return System.nanoTime() + Math.min(left, YEAR_NANOS);
    }
}
