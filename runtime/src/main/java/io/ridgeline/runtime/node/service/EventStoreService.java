package io.ridgeline.runtime.node.service;

import com.google.protobuf.MessageLite;
import com.google.protobuf.Parser;
import io.grpc.BindableService;
import io.grpc.Metadata;
import io.grpc.ServerCallHandler;
import io.grpc.ServerServiceDefinition;
import io.quarkus.grpc.GrpcService;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetBoundsRequest;
import io.ridgeline.api.v1.GetBoundsResponse;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.GetEventResponse;
import io.ridgeline.api.v1.GetRoutingRequest;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadPartitionRequest;
import io.ridgeline.api.v1.ReadQueryRequest;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.ReportProgressRequest;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.runtime.context.NodeContext;
import io.ridgeline.runtime.health.HostHealth;
import io.ridgeline.runtime.layout.Routing;
import io.ridgeline.runtime.node.Node;
import io.ridgeline.runtime.read.scan.ScanRequest;
import io.ridgeline.runtime.refusal.Require;
import io.ridgeline.runtime.store.Store;
import io.ridgeline.runtime.store.Stores;
import io.ridgeline.runtime.trace.TraceHeaders;
import io.ridgeline.runtime.wire.EncodedMessage;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The gRPC service for clients.
///
/// Its methods are bound without the generated base class, so that appends are parsed directly from
/// the received bytes, and events are sent as bytes, without protobuf objects in between.
@GrpcService
public final class EventStoreService implements BindableService {
    private static final Metadata.Key<String> LOCAL_ONLY =
            Metadata.Key.of("ridgeline-local-only", Metadata.ASCII_STRING_MARSHALLER);

    private static final Metadata.Key<String> TRACE_PARENT =
            Metadata.Key.of(TraceHeaders.PARENT, Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> TRACE_STATE =
            Metadata.Key.of(TraceHeaders.STATE, Metadata.ASCII_STRING_MARSHALLER);

    private final Stores stores;
    private final NodeContext context;
    private final HostHealth health;

    EventStoreService(NodeAssembly assembly) {
        stores = assembly.stores();
        Node node = assembly.node();
        context = node.features().context();
        health = node.features().health();
    }

    @Override
    public ServerServiceDefinition bindService() {
        DefinitionBuilder definition = new DefinitionBuilder(EventStoreGrpc.getServiceDescriptor());
        definition.bind(
                EventStoreGrpc.getAppendMethod(),
                (call, headers) -> new SingleRequestCall.Unary(call, traced(headers)::append));
        definition.bind(
                EventStoreGrpc.getAppendAcrossMethod(),
                (call, headers) -> new SingleRequestCall.Unary(call, store(headers)::appendAcross));
        definition.bind(
                EventStoreGrpc.getAppendInOrderMethod(),
                (call, headers) ->
                        new SingleRequestCall.Unary(call, traced(headers)::appendInOrder));
        definition.bind(
                EventStoreGrpc.getReadStreamMethod(),
                scan(ReadStreamRequest.parser(), ScanRequest::of));
        definition.bind(
                EventStoreGrpc.getReadPartitionMethod(),
                scan(ReadPartitionRequest.parser(), ScanRequest::of));
        definition.bind(
                EventStoreGrpc.getReadAllMethod(), scan(ReadAllRequest.parser(), ScanRequest::of));
        definition.bind(
                EventStoreGrpc.getReadQueryMethod(),
                scan(ReadQueryRequest.parser(), ScanRequest::of));
        definition.bind(
                EventStoreGrpc.getGetBoundsMethod(),
                (call, headers) ->
                        new SingleRequestCall.Read<GetBoundsRequest, GetBoundsResponse>(
                                call, GetBoundsRequest.parser(), store(headers)::bounds));
        definition.bind(
                EventStoreGrpc.getGetEventMethod(),
                (call, headers) ->
                        new SingleRequestCall.Read<GetEventRequest, GetEventResponse>(
                                call, GetEventRequest.parser(), store(headers)::event));
        definition.bind(
                EventStoreGrpc.getSubscribeMethod(),
                (call, headers) ->
                        new SingleRequestCall.Read<>(
                                call, SubscribeRequest.parser(), store(headers)::subscribe));
        // These two batch the requests of a call, with the same checks as a store (decision 63).
        definition.bind(
                EventStoreGrpc.getAppendStreamMethod(),
                (call, _) -> stores.appends().appendStream(call, Stores.callDeadlineNanos()));
        definition.bind(
                EventStoreGrpc.getShortReadsMethod(),
                (call, headers) ->
                        stores.reads().shortReads(call, headers.containsKey(LOCAL_ONLY)));
        definition.bind(
                EventStoreGrpc.getGetRoutingMethod(),
                immediate(
                        GetRoutingRequest.parser(),
                        request -> Routing.describe(request, context, health.isAvoided())));
        definition.bind(
                EventStoreGrpc.getReportProgressMethod(),
                immediate(ReportProgressRequest.parser(), stores.subscriptions()::onProgress));
        return definition.build();
    }

    private static <Q> ServerCallHandler<byte[], EncodedMessage> immediate(
            Parser<Q> parser, Function<Q, MessageLite> answer) {
        return (call, _) ->
                new SingleRequestCall.Unary(
                        call,
                        message ->
                                CompletableFuture.completedFuture(
                                        EncodedMessage.of(
                                                answer.apply(Require.parsed(parser, message))
                                                        .toByteArray())));
    }

    /// Not for a call with many requests, all of which would be traced for as long as it lasts.
    private Store traced(Metadata headers) {
        Iterable<String> states = headers.getAll(TRACE_STATE);
        return store(headers)
                .inTrace(
                        TraceHeaders.of(
                                headers.get(TRACE_PARENT),
                                states == null ? null : String.join(",", states)));
    }

    private Store store(Metadata headers) {
        return stores.ofCurrentCall(headers.containsKey(LOCAL_ONLY));
    }

    private <Q> ServerCallHandler<byte[], EncodedMessage> scan(
            Parser<Q> parser, Function<Q, ScanRequest> scan) {
        return (call, headers) -> {
            Store store = store(headers);
            return new SingleRequestCall.Read<Q, ReadResponse>(
                    call, parser, (request, receiver) -> store.read(scan.apply(request), receiver));
        };
    }
}
