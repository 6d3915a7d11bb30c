package io.ridgeline.it.fronts;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.Context;
import io.grpc.Metadata;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.MetadataUtils;
import io.ridgeline.api.forms.Micros;
import io.ridgeline.api.v1.AdminGrpc;
import io.ridgeline.api.v1.AppendRequest;
import io.ridgeline.api.v1.EventStoreGrpc;
import io.ridgeline.api.v1.GetEventRequest;
import io.ridgeline.api.v1.ListStreamsRequest;
import io.ridgeline.api.v1.ReadAllRequest;
import io.ridgeline.api.v1.ReadResponse;
import io.ridgeline.api.v1.ReadStreamRequest;
import io.ridgeline.api.v1.RecordedEvent;
import io.ridgeline.api.v1.StreamCondition;
import io.ridgeline.api.v1.StreamSummary;
import io.ridgeline.api.v1.SubscribeFrame;
import io.ridgeline.api.v1.SubscribeRequest;
import io.ridgeline.api.v1.Trim;
import io.ridgeline.it.events.GrpcError;
import io.ridgeline.it.events.Requests;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.UUID;
import java.util.function.Supplier;

/// The generated stubs of the gRPC API.
record GrpcDriver(Channel channel) implements Driver {
    /// {@return a channel whose calls have a token, unless it is empty}
    static Channel loggedIn(Channel channel, String token) {
        Metadata headers = new Metadata();
        if (!token.isEmpty()) {
            headers.put(
                    Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                    "Bearer " + token);
        }
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    /// {@return the result of some calls} Cancels those that are still open.
    static <T> T call(Supplier<T> calls) {
        Context.CancellableContext context = Context.current().withCancellation();
        Context previous = context.attach();
        try {
            return calls.get();
        } catch (StatusRuntimeException e) {
            throw new Failed(GrpcError.of(e).code(), e.toString());
        } finally {
            context.detachAndCancel(previous, null);
        }
    }

    private EventStoreGrpc.EventStoreBlockingStub store() {
        return EventStoreGrpc.newBlockingStub(channel);
    }

    @Override
    public long append(Proposal event) {
        AppendRequest.Builder request =
                Requests.append(
                        Requests.event(
                                UUID.fromString(event.id()),
                                event.stream(),
                                event.type(),
                                event.json()))
                        .toBuilder();
        switch (event.expected()) {
            case "any" -> {}
            case "none" -> request.addConditions(Requests.exactly(event.stream(), -1));
            case "exists" ->
                    request.addConditionsBuilder()
                            .getStreamBuilder()
                            .setStream(event.stream())
                            .setStreamExists(StreamCondition.StreamExists.getDefaultInstance());
            default ->
                    request.addConditions(
                            Requests.exactly(event.stream(), Long.parseLong(event.expected())));
        }
        return call(() -> store().append(request.build())).getStreams(0).getLastVersion();
    }

    @Override
    public void delete(String stream, boolean isForGood) {
        Trim.Builder trim =
                Trim.newBuilder()
                        .setId(Requests.bytes(UUID.randomUUID()))
                        .setStream(stream)
                        .setKeepLast(0);
        if (isForGood) {
            trim.setTombstone(Trim.Tombstone.getDefaultInstance());
        }
        var _ = call(() -> store().append(AppendRequest.newBuilder().setTrim(trim).build()));
    }

    @Override
    public List<Seen> read(String stream, long fromVersion) {
        return call(() ->
                seen(
                        store().readStream(
                                        ReadStreamRequest.newBuilder()
                                                .setStream(stream)
                                                .setFromVersion(fromVersion)
                                                .build())));
    }

    @Override
    public List<Seen> readAll(Option option, String value) {
        ReadAllRequest.Builder request = ReadAllRequest.newBuilder();
        switch (option) {
            case NONE -> {}
            case PREFIX -> request.getFilterBuilder().addStreamPrefixes(value);
            case TIME -> request.getStartBuilder().setCommitMicros(Micros.of(Instant.parse(value)));
            case ORDINAL -> request.getStartBuilder().setOrdinal(Long.parseLong(value));
            case CHECKPOINT -> request.getStartBuilder().setOpaqueCheckpoint(value);
            case NOTICES -> request.getFilterBuilder().setErasureNotices(true);
        }
        return call(() -> seen(store().readAll(request.build())));
    }

    /// {@return the frames of a subscription to a stream}
    Iterator<SubscribeFrame> subscribe(String stream) {
        return store().subscribe(
                        SubscribeRequest.newBuilder()
                                .setStream(
                                        SubscribeRequest.StreamSource.newBuilder()
                                                .setStream(stream))
                                .build());
    }

    @Override
    public Seen follow(String stream) {
        return call(() -> {
            Iterator<SubscribeFrame> frames = subscribe(stream);
            SubscribeFrame frame = frames.next();
            while (!frame.hasEvents()) {
                frame = frames.next();
            }
            return seen(frame.getEvents().getEvents(0));
        });
    }

    @Override
    public Seen get(String id) {
        GetEventRequest request =
                GetEventRequest.newBuilder().setId(Requests.bytes(UUID.fromString(id))).build();
        return seen(call(() -> store().getEvent(request)).getEvent());
    }

    @Override
    public List<String> list(String prefix) {
        ListStreamsRequest request = ListStreamsRequest.newBuilder().setPrefix(prefix).build();
        return call(() -> AdminGrpc.newBlockingStub(channel).listStreams(request))
                .getStreamsList()
                .stream()
                .map(StreamSummary::getStream)
                .toList();
    }

    private static List<Seen> seen(Iterator<ReadResponse> responses) {
        List<Seen> events = new ArrayList<>();
        responses.forEachRemaining(
                response -> response.getEventsList().forEach(event -> events.add(seen(event))));
        return events;
    }

    private static Seen seen(RecordedEvent event) {
        return new Seen(event.getStream(), event.getType());
    }
}
