package io.ridgeline.it.fronts;

import com.google.protobuf.ByteString;
import io.grpc.Channel;
import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.kurrent.dbclient.proto.shared.Shared;
import io.kurrent.dbclient.proto.streams.StreamsGrpc;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.AppendReq;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.AppendResp;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.DeleteReq;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadReq;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.ReadResp;
import io.kurrent.dbclient.proto.streams.StreamsOuterClass.TombstoneReq;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;

/// The protocol of KurrentDB without its client, which would not send all forms of an id. The
/// errors of that protocol get the code with their meaning.
record KurrentDbDriver(Channel channel) implements Driver {
    private static final Shared.Empty EMPTY = Shared.Empty.getDefaultInstance();
    private static final Metadata.Key<String> EXCEPTION =
            Metadata.Key.of("exception", Metadata.ASCII_STRING_MARSHALLER);

    private static <T> T call(Supplier<T> calls) {
        return GrpcDriver.call(() -> {
            try {
                return calls.get();
            } catch (StatusRuntimeException e) {
                Metadata trailers = Objects.requireNonNullElseGet(e.getTrailers(), Metadata::new);
                throw switch (Objects.toString(trailers.get(EXCEPTION))) {
                    case "stream-deleted" -> new Failed("STREAM_DELETED", e.toString());
                    case "wrong-expected-version" -> new Failed("VERSION_CONFLICT", e.toString());
                    default -> e;
                };
            }
        });
    }

    private static Shared.StreamIdentifier name(String stream) {
        return Shared.StreamIdentifier.newBuilder()
                .setStreamName(ByteString.copyFromUtf8(stream))
                .build();
    }

    private StreamsGrpc.StreamsBlockingStub streams() {
        return StreamsGrpc.newBlockingStub(channel);
    }

    @Override
    public long append(Proposal event) {
        AppendReq.Options.Builder options =
                AppendReq.Options.newBuilder().setStreamIdentifier(name(event.stream()));
        switch (event.expected()) {
            case "any" -> options.setAny(EMPTY);
            case "none" -> options.setNoStream(EMPTY);
            case "exists" -> options.setStreamExists(EMPTY);
            default -> options.setRevision(Long.parseLong(event.expected()));
        }
        AppendReq.ProposedMessage.Builder message =
                AppendReq.ProposedMessage.newBuilder()
                        .setId(Shared.UUID.newBuilder().setString(event.id()))
                        .putAllMetadata(
                                Map.of("type", event.type(), "content-type", "application/json"))
                        .setData(ByteString.copyFromUtf8(event.json()));
        AppendResp response =
                call(() ->
                        send(
                                AppendReq.newBuilder().setOptions(options).build(),
                                AppendReq.newBuilder().setProposedMessage(message).build()));
        if (response.hasWrongExpectedVersion()) {
            throw new Failed("VERSION_CONFLICT", response.toString());
        }
        return response.getSuccess().getCurrentRevision();
    }

    private AppendResp send(AppendReq options, AppendReq event) {
        CompletableFuture<AppendResp> result = new CompletableFuture<>();
        StreamObserver<AppendReq> requests =
                StreamsGrpc.newStub(channel)
                        .append(
                                new StreamObserver<>() {
                                    @Override
                                    public void onNext(AppendResp response) {
                                        result.complete(response);
                                    }

                                    @Override
                                    public void onError(Throwable failure) {
                                        result.completeExceptionally(failure);
                                    }

                                    @Override
                                    public void onCompleted() {}
                                });
        requests.onNext(options);
        requests.onNext(event);
        requests.onCompleted();
        try {
            return result.join();
        } catch (CompletionException e) {
            throw Status.fromThrowable(e).asRuntimeException(Status.trailersFromThrowable(e));
        }
    }

    @Override
    public void delete(String stream, boolean isForGood) {
        var tombstone =
                TombstoneReq.Options.newBuilder().setStreamIdentifier(name(stream)).setAny(EMPTY);
        var delete = DeleteReq.Options.newBuilder().setStreamIdentifier(name(stream)).setAny(EMPTY);
        Object _ =
                call(() ->
                        isForGood
                                ? streams()
                                        .tombstone(
                                                TombstoneReq.newBuilder()
                                                        .setOptions(tombstone)
                                                        .build())
                                : streams()
                                        .delete(DeleteReq.newBuilder().setOptions(delete).build()));
    }

    @Override
    public List<Seen> read(String stream, long fromVersion) {
        ReadReq.Options.Builder options = ReadReq.Options.newBuilder().setCount(Long.MAX_VALUE);
        options.getStreamBuilder().setStreamIdentifier(name(stream)).setRevision(fromVersion);
        return events(options, Integer.MAX_VALUE);
    }

    @Override
    public List<Seen> readAll(Option option, String value) {
        ReadReq.Options.Builder options = ReadReq.Options.newBuilder().setCount(Long.MAX_VALUE);
        options.getAllBuilder().setStart(EMPTY);
        switch (option) {
            case NONE -> {}
            case PREFIX -> options.getFilterBuilder().getStreamIdentifierBuilder().addPrefix(value);
            case ORDINAL ->
                    options.getAllBuilder()
                            .getPositionBuilder()
                            .setCommitPosition(Long.parseLong(value));
            case TIME, CHECKPOINT, NOTICES ->
                    throw new UnsupportedOperationException("the table must give a reason");
        }
        return events(options, Integer.MAX_VALUE);
    }

    @Override
    public Seen follow(String stream) {
        ReadReq.Options.Builder options =
                ReadReq.Options.newBuilder()
                        .setSubscription(ReadReq.Options.SubscriptionOptions.getDefaultInstance());
        options.getStreamBuilder().setStreamIdentifier(name(stream)).setStart(EMPTY);
        return events(options, 1).getFirst();
    }

    private List<Seen> events(ReadReq.Options.Builder options, int countMax) {
        return call(() -> {
            List<Seen> events = new ArrayList<>();
            Iterator<ReadResp> responses =
                    streams().read(ReadReq.newBuilder().setOptions(options).build());
            while (events.size() < countMax && responses.hasNext()) {
                ReadResp response = responses.next();
                if (response.hasStreamNotFound()) {
                    throw new Failed("NOT_FOUND", response.toString());
                } else if (response.hasEvent()) {
                    var event = response.getEvent().getEvent();
                    events.add(
                            new Seen(
                                    event.getStreamIdentifier().getStreamName().toStringUtf8(),
                                    event.getMetadataOrThrow("type")));
                }
            }
            return events;
        });
    }
}
